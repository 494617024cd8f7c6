- name: Build the cluster
  hosts: quorate
  gather_facts: false
  roles:
    - quorate.cluster.node
  tasks:
    - name: Install the resource agent
      ansible.builtin.copy:
        src: "{{ playbook_dir }}/../../../examples/agents/quorate/Witness"
        dest: /usr/lib/ocf/resource.d/quorate/
        mode: "0755"
      diff: false

    - name: Apply the configuration
      quorate.cluster.config:
        content: "{{ lookup('ansible.builtin.template', 'cluster.conf.j2') }}"
      run_once: true

    - name: Run web on beta
      quorate.cluster.service:
        name: web
        node: beta
      run_once: true

    - name: Keep mail disabled
      quorate.cluster.service:
        name: mail
        state: disabled
      run_once: true
