---
namespace: akkaha
name: cluster
version: 1.1.0
readme: README.md
repository: ""
authors:
  - The AkkaHa authors
description: Installs an AkkaHa cluster, and manages its guests, rules and maintenance.
license:
  - Apache-2.0
tags:
  - infrastructure
  - linux
