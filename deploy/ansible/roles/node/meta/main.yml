galaxy_info:
  author: Quorate developers
  description: Install Quorate, and create or join a cluster.
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
