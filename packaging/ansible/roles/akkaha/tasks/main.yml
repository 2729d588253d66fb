---
- name: Check the variables
  ansible.builtin.assert:
    that:
      - akkaha_package is defined
      - akkaha_address is defined
      - inventory_hostname in groups[akkaha_group] | default([])
    fail_msg: Set akkaha_package and akkaha_address, and put the host into the group {{ akkaha_group }}.
    quiet: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ akkaha_package }}"
    dest: /var/cache/akkaha.deb
    mode: "0644"
  diff: false
  register: akkaha_copy

- name: Install or upgrade the package
  ansible.builtin.import_tasks: package.yml

# The whole group is asked, so that a run with --limit or a reinstalled host cannot found a second cluster.
- name: Find the configured hosts
  ansible.builtin.find:
    paths: /etc/akkaha
    patterns: [node.conf, authority]
    file_type: any
  delegate_to: "{{ item }}"
  loop: "{{ groups[akkaha_group] }}"
  register: akkaha_found

- name: Form the cluster
  vars:
    akkaha_configured: "{{ akkaha_found.results | selectattr('matched') | map(attribute='item') | list }}"
    # The host that has the certificate authority as well.
    akkaha_founder: "{{ (akkaha_found.results | max(attribute='matched')).item }}"
  block:
    - name: Create the cluster
      ansible.builtin.import_tasks: create.yml
      when: akkaha_configured == [] and inventory_hostname == akkaha_founder

    - name: Join the cluster
      ansible.builtin.import_tasks: join.yml
      when: inventory_hostname not in akkaha_configured + [akkaha_founder]

    - name: Start the daemon
      ansible.builtin.systemd:
        name: akkaha
        enabled: true
        state: started
      when: not ansible_check_mode and inventory_hostname not in akkaha_configured

- name: Wait until the node has joined
  ansible.builtin.import_tasks: wait.yml

- name: Run the first drill
  ansible.builtin.import_tasks: drill.yml
  when: akkaha_canary_disk | length > 0 and inventory_hostname == groups[akkaha_group][0] and not ansible_check_mode
