- name: Check the inventory
  ansible.builtin.assert:
    that:
      - inventory_hostname in groups[quorate_group] | default([])
      - quorate_node_name | default(inventory_hostname) == _quorate_node
      - quorate_witness | default(false) | bool == _quorate_is_witness | bool
    fail_msg: >-
      {{ inventory_hostname }} must be in the group {{ quorate_group }}, which the variable quorate_group names,
      and quorate_node_name and quorate_witness may be set only in the inventory.
    quiet: true

- name: Inspect the machine
  quorate.cluster.machine_info:
  register: _quorate_machine

- name: Install the package
  ansible.builtin.import_tasks: install.yml
  when: quorate_install | bool

- name: Set up the cluster
  ansible.builtin.import_tasks: cluster.yml

- name: Start the node
  ansible.builtin.systemd:
    name: quorate-node
    state: started
    enabled: true
  when: _quorate_machine.is_complete and not _quorate_machine.is_witness

- name: Complete an upgrade
  ansible.builtin.import_tasks: roll.yml
  when: quorate_roll | bool
