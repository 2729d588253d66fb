---
# docs/ansible.md explains these variables.
akkaha_group: akkaha
akkaha_storages: {}
akkaha_bmc_user: fence
akkaha_bmc_password: ""
akkaha_setup_options: []
akkaha_install_recommends: true
akkaha_join_timeout: 120
akkaha_canary: vm:900
akkaha_canary_disk: ""
