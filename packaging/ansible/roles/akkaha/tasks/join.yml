---
- name: Set up a further node
  block:
    - name: Get an invitation
      ansible.builtin.command:
        cmd: >-
          akkaha setup --invite {{ inventory_hostname_short | quote }} --address {{ akkaha_address | quote }}
          --fqdn {{ ansible_facts.fqdn | default(inventory_hostname) | quote }}
          {% if akkaha_bmc is defined %}--bmc {{ akkaha_bmc | quote }}{% endif %}
          {% if akkaha_arbiter | default(false) | bool %} --arbiter {{ inventory_hostname_short | quote }}{% endif %}
      delegate_to: "{{ akkaha_founder }}"
      throttle: 1
      register: akkaha_invitation
      changed_when: true
      no_log: true

    - name: Accept the invitation
      ansible.builtin.command:
        cmd: akkaha setup --join - --start false
        stdin: "{{ akkaha_invitation.stdout | string }}"
        creates: /etc/akkaha/node.conf
      no_log: true
  rescue:
    - name: Show why the node has not joined
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg) }}"
