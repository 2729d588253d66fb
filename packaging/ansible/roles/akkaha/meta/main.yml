---
galaxy_info:
  author: The AkkaHa authors
  description: Installs AkkaHa, forms the cluster, and runs its first drill.
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
