# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

version: "2"

formatters:
  enable:
    - gci
    - gofmt
  settings:
    gci:
      # Standard library, dependencies, this module.
      sections:
        - standard
        - default
        - prefix(github.com/pinnace-io/pinnace)
      custom-order: true
  exclusions:
    generated: strict
    # Unlike the linters, the formatters enter other modules, such as the one that "make e2e" scaffolds.
    paths: [^bin/]

linters:
  default: none
  # Please keep this in alphabetical order.
  enable:
    - bodyclose
    - copyloopvar
    - errcheck
    - errorlint
    - forbidigo
    - funlen
    - gochecknoglobals
    - gochecknoinits
    - goheader
    - govet
    - importas
    - ineffassign
    - misspell
    - modernize
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
    - usetesting

  settings:
    forbidigo:
      forbid:
        - pattern: ^(context\.Background|context\.TODO)$
          msg: take the caller's context; a test has t.Context()
        - pattern: ^klog\.(Info|Infof|Infoln|Warning|Warningf|Error|Errorf|Fatal|Fatalf|Exit|Exitf)$
          msg: log with klog.FromContext(ctx), a constant message, and keys
      analyze-types: true

    funlen:
      lines: 100
      statements: 60

    goheader:
      values:
        regexp:
          created: ^(202[6-9]|20[3-9][0-9]|2[1-9][0-9][0-9])
      template: |-
        SPDX-FileCopyrightText: {{ created }} The Pinnace Authors
        SPDX-License-Identifier: Apache-2.0

    # The default analyzers are those of go vet. Running them here saves analyzing all dependencies a second time.
    govet:
      enable: [inline]

    importas:
      alias:
        - {pkg: github.com/pinnace-io/pinnace/internal/pki/ca/controller, alias: cacontroller}
        - {pkg: github.com/pinnace-io/pinnace/internal/pki/ca/local, alias: localca}
        - {pkg: github.com/pinnace-io/pinnace/internal/pki/ca/secrets, alias: casecrets}
        - {pkg: github.com/pinnace-io/pinnace/internal/pki/client, alias: pkiclient}
        - {pkg: github.com/pinnace-io/pinnace/internal/pki/records, alias: certrecords}
        - {pkg: k8s.io/api/apps/v1, alias: appsv1}
        - {pkg: k8s.io/api/certificates/v1, alias: certificatesv1}
        - {pkg: k8s.io/api/core/v1, alias: corev1}
        - {pkg: k8s.io/apimachinery/pkg/api/errors, alias: apierrors}
        - {pkg: k8s.io/apimachinery/pkg/apis/meta/v1, alias: metav1}
        - {pkg: k8s.io/apiserver/pkg/registry/generic/registry, alias: genericregistry}
        - {pkg: k8s.io/apiserver/pkg/server, alias: genericapiserver}

    misspell:
      ignore-rules: [creater]  # rest.Creater

    modernize:
      disable: [omitzero]  # JSON tags decide stored bytes and OpenAPI, and follow those of Kubernetes

    nolintlint:
      require-explanation: true
      require-specific: true

    revive:
      rules:
        - name: exported
        - name: package-comments

    staticcheck:
      checks: ["all", "-ST1000", "-ST1003", "-ST1020", "-ST1021", "-ST1022", "-QF1008"]  # revive checks comments; SetDefaults_X is a convention of defaulter-gen

  exclusions:
    generated: strict
    presets:
      - std-error-handling  # errors from Close, Print and similar calls are not actionable
    rules:
      # Tables of test cases are long.
      - path: _test\.go$
        linters: [funlen]
      # Test flags and fixtures that a package shares must be global.
      - path: _test\.go$
        linters: [gochecknoglobals]
      # Tests cover deprecated APIs.
      - path: _test\.go$
        text: SA1019
        linters: [staticcheck]
      # main and TestMain create the root context.
      - path: (^cmd/.*main\.go|main_test\.go)$
        linters: [forbidigo]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
