namespace: quorate
name: cluster
version: 0.6.0
readme: README.md
description: Install Quorate clusters, and manage their configuration and services.
authors:
  - Quorate developers
license:
  - Apache-2.0
tags:
  - infrastructure
  - linux
build_ignore:
  - ruff.toml
