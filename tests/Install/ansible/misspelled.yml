- name: Apply a configuration that has a warning
  hosts: quorate[0]
  gather_facts: false
  tasks:
    - name: Expect a refusal that names the attribute
      quorate.cluster.config:
        content: "{{ lookup('ansible.builtin.template', 'cluster.conf.j2') }}"
        strict: true
      check_mode: "{{ item }}"
      loop: [true, false]
      register: refusal
      failed_when: "'autostrat' not in refusal.msg | default('') or refusal is changed"
