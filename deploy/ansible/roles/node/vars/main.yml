# Node names come from hostvars, because a new cluster also needs those of machines outside the play.
_quorate_node: "{{ hostvars[inventory_hostname].quorate_node_name | default(inventory_hostname) }}"
_quorate_nodes: >-
  {% for host in groups[quorate_group] if host not in _quorate_witnesses.split(',')
  %}{{ hostvars[host].quorate_node_name | default(host) }},{% endfor %}
_quorate_witnesses: >-
  {% for host in groups[quorate_group] if hostvars[host].quorate_witness | default(false) | bool %}{{ host }},{% endfor %}
_quorate_is_witness: "{{ inventory_hostname in _quorate_witnesses.split(',') }}"
_quorate_surveyor: "{{ ansible_play_batch | select('in', groups[quorate_group]) | first }}"
_quorate_token: "{{ hostvars[_quorate_plan.joiners[0]]['_quorate_issued'] if _quorate_plan.joiners else {} }}"
_quorate_package_copy: /var/cache/quorate.deb
_quorate_apt_environment:
  DEBIAN_FRONTEND: noninteractive
  LC_ALL: C
