# The running program is examined, so that a run continues an upgrade that was interrupted after the installation.
- name: Check whether the machine runs the installed package
  ansible.builtin.shell: |
    pid=$(systemctl show --value --property=MainPID quorate-{{ 'quorum' if _quorate_is_witness | bool else 'node' }})
    case $(readlink "/proc/$pid/exe") in "" | "$(readlink --canonicalize /opt/quorate)"/*) ;; *) echo outdated ;; esac
  register: _quorate_running
  check_mode: false
  changed_when: ansible_check_mode and _quorate_running.stdout != ""

# Without --nodes, the roll chooses the order.
- name: Restart the nodes, one at a time
  ansible.builtin.command:
    cmd: >-
      quorate roll --yes --run 'quorate node refresh --restart' {{ '--nodes ' + names[:-1] | quote if names != _quorate_nodes else '' }}
  vars:
    names: >-
      {% for host in groups[quorate_group] if host in ansible_play_batch and host not in _quorate_witnesses.split(',')
      and hostvars[host]._quorate_running.stdout %}{{ hostvars[host].quorate_node_name | default(host) }},{% endfor %}
  delegate_to: "{{ _quorate_plan.sponsor or inventory_hostname }}"
  changed_when: true
  any_errors_fatal: true
  when: inventory_hostname == _quorate_surveyor and names != ""

- name: Restart the witness
  ansible.builtin.command: quorate node refresh --restart
  changed_when: true
  when: _quorate_is_witness | bool and _quorate_running.stdout != ""
