---
- name: Wait for a current status
  ansible.builtin.command: akkaha status --json
  register: akkaha_status
  until: akkaha_has_joined | bool
  retries: "{{ akkaha_join_timeout | int // 2 }}"
  delay: 2
  changed_when: false
  when: not ansible_check_mode
