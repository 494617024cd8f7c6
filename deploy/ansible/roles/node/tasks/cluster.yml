# Includes the machines outside the play, so that --limit or serial never creates a second cluster.
# These tasks avoid run_once, with which an unreachable machine would end the play.
- name: Look for the cluster on all machines of the group
  quorate.cluster.machine_info:
  delegate_to: "{{ item }}"
  loop: "{{ groups[quorate_group] }}"
  register: _quorate_survey
  ignore_unreachable: true
  failed_when: false
  when: inventory_hostname == _quorate_surveyor

- name: Plan the setup
  ansible.builtin.set_fact:
    _quorate_plan: >-
      {{ hostvars[_quorate_surveyor]['_quorate_survey'].results
      | quorate.cluster.setup_plan(ansible_play_batch, _quorate_witnesses.split(',')) }}

- name: Check the plan
  ansible.builtin.assert:
    that: _quorate_plan.problem == ""
    fail_msg: "{{ _quorate_plan.problem }}"
    quiet: true

- name: Create the cluster
  quorate.cluster.machine:
    action: init
    node: "{{ _quorate_node }}"
    adopt: "{{ quorate_adopt }}"
    cluster_name: "{{ quorate_cluster_name }}"
    nodes: "{{ _quorate_nodes.split(',') | select | list }}"
    config: "{{ quorate_initial_config | default(omit) }}"
    servers: "{{ quorate_servers | default(omit) }}"
    database: "{{ quorate_database | default(omit) }}"
    broker: "{{ quorate_broker | default(omit) }}"
    broker_nodes: "{{ quorate_broker_nodes | default(omit) }}"
    management: "{{ quorate_management | default(omit) }}"
  when: inventory_hostname == _quorate_plan.founder

# The token is valid for ten minutes for each machine. no_log hides errors too, so the next task reports them.
- name: Get a join token
  ansible.builtin.command: quorate node token --ttl {{ 600 * _quorate_plan.joiners | length }}
  delegate_to: "{{ _quorate_plan.sponsor or inventory_hostname }}"
  register: _quorate_issued
  no_log: true
  changed_when: false
  failed_when: false
  when: inventory_hostname in _quorate_plan.joiners[:1]

- name: Report why there is no join token
  ansible.builtin.fail:
    msg: "{{ _quorate_plan.sponsor }} issued no join token: {{ _quorate_token.stderr | default(_quorate_token.msg, true) }}"
  when: inventory_hostname in _quorate_plan.joiners and not ansible_check_mode and _quorate_token.rc | default(1) != 0

# On a machine that is set up, this only checks the node name.
- name: Join the cluster
  quorate.cluster.machine:
    action: join
    node: "{{ _quorate_node }}"
    adopt: "{{ quorate_adopt }}"
    replace: "{{ quorate_replace }}"
    token: "{{ _quorate_token.stdout | default(omit) }}"
  throttle: 1
  when:
    - not _quorate_is_witness | bool
    - inventory_hostname in _quorate_plan.joiners or _quorate_machine.node not in [none, _quorate_node]

# A witness needs both servers, so it joins last.
- name: Join the cluster as its witness
  quorate.cluster.machine:
    action: join
    node: "{{ _quorate_node }}"
    witness: true
    replace: "{{ quorate_replace }}"
    token: "{{ _quorate_token.stdout | default(omit) }}"
  when:
    - _quorate_is_witness | bool
    - inventory_hostname in _quorate_plan.joiners or _quorate_machine.node not in [none, _quorate_node]
