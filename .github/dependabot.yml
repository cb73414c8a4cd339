# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

version: 2
updates:
- package-ecosystem: gomod
  # /client is left out, because a newer version there would be forced on its users.
  directories: [/, /examples/*, /hack/*, /test/*]
  schedule:
    interval: weekly
  groups:
    go:
      patterns: ["*"]
  # These move together with Kubernetes; see docs/development/upgrading-kubernetes.md.
  ignore:
  - dependency-name: k8s.io/*
  - dependency-name: sigs.k8s.io/*
  - dependency-name: go.etcd.io/*
- package-ecosystem: github-actions
  directories: [/, /.github/actions/*]
  schedule:
    interval: monthly
  groups:
    actions:
      patterns: ["*"]
