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
  - dependency-name: github.com/distribution/reference
  - dependency-name: github.com/emicklei/go-restful/*
  - dependency-name: github.com/fxamacker/cbor/*
  - dependency-name: github.com/go-openapi/*
  - dependency-name: github.com/google/cel-go
  - dependency-name: gopkg.in/evanphx/json-patch.v4
- package-ecosystem: github-actions
  directories: [/, /.github/actions/*]
  schedule:
    interval: monthly
  groups:
    actions:
      patterns: ["*"]
