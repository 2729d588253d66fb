---
- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/akkaha.deb
    install_recommends: "{{ akkaha_install_recommends }}"
  when: not (ansible_check_mode and akkaha_copy is changed)
