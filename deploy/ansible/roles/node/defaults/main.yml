# meta/argument_specs.yml describes these variables.
quorate_group: quorate
quorate_install: true
quorate_package: ""
quorate_update_cache: true
quorate_adopt: false
quorate_replace: false
quorate_roll: false
quorate_cluster_name: quorate
