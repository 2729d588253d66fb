---
- name: Install AkkaHa, and form the cluster
  hosts: "{{ akkaha_group | default('akkaha') }}"
  become: true
  any_errors_fatal: true
  roles:
    - akkaha
