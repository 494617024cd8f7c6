- name: Upgrade the cluster
  hosts: quorate
  gather_facts: false
  roles:
    - quorate.cluster.node
