# The apt module is not used: in check mode it fails without python3-apt, and it does not resolve the alternatives that a file recommends.

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ quorate_package }}"
    dest: "{{ _quorate_package_copy }}"
    mode: "0644"
  diff: false
  when: quorate_package | length > 0

- name: Check whether the package is installed
  ansible.builtin.shell: |
    installed=$(dpkg-query --show --showformat='${db:Status-Status} ${Version}' quorate) || exit 1
    {% if quorate_package | length > 0 %}
    [ "$installed" = "installed $(dpkg-deb --field {{ _quorate_package_copy }} Version)" ]
    {% else %}
    [ "${installed% *}" = installed ]
    {% endif %}
  register: _quorate_installed
  check_mode: false
  changed_when: ansible_check_mode and _quorate_installed.rc != 0
  failed_when: _quorate_installed.rc not in [0, 1]

# An interrupted installation can leave this package configured, and others not.
- name: Install with apt
  when: _quorate_installed.rc != 0 or not _quorate_machine.is_complete
  environment: "{{ _quorate_apt_environment }}"
  block:
    - name: Update apt's package lists
      ansible.builtin.command: apt-get update
      register: _quorate_update
      changed_when: false
      until: "'Could not get lock' not in _quorate_update.stderr | default('')"
      retries: 30
      delay: 10
      when: quorate_update_cache | bool

    # If dpkg fails, apt-get repairs or reports the cause.
    - name: Install the package and the packages that it recommends
      ansible.builtin.shell: |
        dpkg --configure --pending --force-confold
        apt-get install --yes --fix-broken --no-remove --install-recommends --option DPkg::Lock::Timeout=300 \
          --option DPkg::Options::=--force-confold {{ _quorate_package_copy if quorate_package | length > 0 else 'quorate' }}
      register: _quorate_apt
      changed_when: "'Setting up ' in _quorate_apt.stdout"
