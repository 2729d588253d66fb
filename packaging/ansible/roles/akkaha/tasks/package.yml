---
- name: Look for the node's configuration
  ansible.builtin.stat:
    path: /etc/akkaha/node.conf
  register: akkaha_configuration

# The systemd module has no read-only mode.
- name: Read the daemon's state  # noqa: command-instead-of-module
  ansible.builtin.command: systemctl show --value --property=ActiveState akkaha
  register: akkaha_unit
  changed_when: false
  check_mode: false

# These hosts have no vote to lose. A daemon that keeps crashing is 'activating'.
- name: Install where no daemon runs
  ansible.builtin.import_tasks: install.yml
  when: akkaha_unit.stdout in ['inactive', 'failed']

- name: Start the configured daemons
  ansible.builtin.systemd:
    name: akkaha
    enabled: true
    state: started
  when: akkaha_configuration.stat.exists

- name: Read the node's status
  ansible.builtin.command: akkaha status --json
  register: akkaha_status
  changed_when: false
  check_mode: false
  failed_when: false
  when: akkaha_configuration.stat.exists

- name: Note whether the node is a member
  ansible.builtin.set_fact:
    akkaha_was_member: "{{ akkaha_has_joined | bool }}"
  when: akkaha_configuration.stat.exists

# A loop, because a role cannot set 'serial'. Missing nodes go first: a second run with a bad package stops where the
# first did, and a good one repairs that node before it takes another vote away.
- name: Upgrade the nodes one at a time
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ akkaha_nodes | sort(attribute='akkaha_was_member') | map(attribute='inventory_hostname') | list }}"
  loop_control:
    loop_var: akkaha_turn
