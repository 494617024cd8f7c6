- name: Check, set and repeat {{ step.command }}
  quorate.cluster.service:
    name: web
    state: "{{ step.options.state | default(omit) }}"
    node: "{{ step.options.node | default(omit) }}"
  check_mode: "{{ item == 'check' }}"
  loop: [check, set, repeat]
  register: runs

- name: Compare the results of {{ step.command }}
  ansible.builtin.assert:
    that:
      - runs.results | map(attribute="command") | list == [step.command, step.command, step.again | default(none)]
      - runs.results | map(attribute="changed") | list == [true, true, step.again is defined]
      - runs.results[1].service.state == step.state
      - runs.results[1].service.flags == step.flags | default([])
      - step.owner is undefined or runs.results[1].service.owner == step.owner
    quiet: true
