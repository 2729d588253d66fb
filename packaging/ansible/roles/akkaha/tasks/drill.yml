---
- name: List the drills
  ansible.builtin.command: akkaha drill list --json
  register: akkaha_drills
  changed_when: false

- name: Prove a failover, unless a drill has passed
  when: akkaha_drills.stdout | from_json | selectattr('result', 'eq', 'PASS') | list == []
  vars:
    akkaha_target: >-
      {{ akkaha_cluster.nodes | rejectattr('condition', 'eq', 'arbiter') | map(attribute='name')
         | reject('eq', akkaha_cluster.answeredBy) | list | last }}
  block:
    - name: Add a canary
      ansible.builtin.command:
        argv: [akkaha, drill, canary, "{{ akkaha_canary }}", --disk, "{{ akkaha_canary_disk }}", --on, "{{ akkaha_target }}", --wait]
      when: akkaha_canary not in akkaha_cluster.resources | map(attribute='id')
      changed_when: true

    - name: Power a node off, and on again
      ansible.builtin.command:
        argv: [akkaha, drill, run, power-off, "{{ akkaha_target }}", --rto, 90s]
      changed_when: true
