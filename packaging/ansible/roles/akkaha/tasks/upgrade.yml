---
- name: Upgrade {{ akkaha_turn }}
  when: inventory_hostname == akkaha_turn
  any_errors_fatal: true
  block:
    - name: Install the package, which restarts the daemon
      ansible.builtin.import_tasks: install.yml

    # A cluster that has not formed yet, or has no quorum, cannot take the node back.
    - name: Wait until the node has rejoined
      ansible.builtin.import_tasks: wait.yml
      when: akkaha_nodes | selectattr('akkaha_was_member') | list | length > 0
