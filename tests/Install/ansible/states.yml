# Each state is checked, set and set again. `command` is what the first two must report.
- name: Change the state of a service
  hosts: quorate[0]
  gather_facts: false
  tasks:
    - name: Play a step
      ansible.builtin.include_tasks: state.yml
      loop_control:
        loop_var: step
      loop:
        - {options: {state: frozen}, command: freeze, state: started, flags: [frozen]}
        - {options: {state: unfrozen}, command: unfreeze, state: started}
        - {options: {state: restarted}, command: restart, state: started, again: restart}
        - {options: {state: stopped}, command: stop, state: stopped}
        - {options: {state: started}, command: enable, state: started}
        - {options: {state: disabled}, command: disable, state: disabled}
        - {options: {node: "{{ first_node }}"}, command: enable, state: started, owner: "{{ first_node }}"}
        - {options: {node: "{{ second_node }}"}, command: relocate, state: started, owner: "{{ second_node }}"}

    - name: Name a service or a node that does not exist
      quorate.cluster.service:
        name: "{{ item.name }}"
        node: "{{ item.node | default(omit) }}"
      loop:
        - {name: "--help $HOME", message: "service:--help $HOME is not in the active configuration"}
        - {name: web, node: nowhere, message: nowhere}
      register: refusal
      failed_when: item.message not in refusal.msg | default("") or refusal is changed
