---
- name: Set up the first node
  block:
    - name: Write the BMC password to a file
      ansible.builtin.copy:
        content: "{{ akkaha_bmc_password }}"
        dest: /run/akkaha-bmc-password
        mode: "0600"
      no_log: true

    - name: Create the configuration and the certificate authority
      ansible.builtin.command:
        cmd: >-
          akkaha setup --start false --name {{ inventory_hostname_short | quote }}
          --bmc-user {{ akkaha_bmc_user | quote }} --bmc-password-file /run/akkaha-bmc-password
          {% for host in groups[akkaha_group] | map('extract', hostvars) %}
          --nodes {{ (host.inventory_hostname_short ~ '=' ~ host.akkaha_address) | quote }}
          {% if host.akkaha_bmc is defined %}--bmc {{ (host.inventory_hostname_short ~ '=' ~ host.akkaha_bmc) | quote }}{% endif %}
          {% if host.akkaha_arbiter | default(false) | bool %} --arbiter {{ host.inventory_hostname_short | quote }}{% endif %}
          {% endfor %}
          {% for name, location in akkaha_storages.items() %} --storage {{ (name ~ '=' ~ location) | quote }}{% endfor %}
          {{ akkaha_setup_options | map('quote') | join(' ') }}
        creates: /etc/akkaha/node.conf
      register: akkaha_setup
      no_log: true

    - name: Keep the output, which has the password for the web page
      ansible.builtin.copy:
        content: "{{ akkaha_setup.stdout }}\n"
        dest: /root/akkaha-setup.txt
        mode: "0600"
      no_log: true
  rescue:
    - name: Show why the setup has failed
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg) }}"
  always:
    - name: Remove the password file
      ansible.builtin.file:
        path: /run/akkaha-bmc-password
        state: absent
