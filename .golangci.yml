# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

version: "2"

formatters:
  enable:
    - gci
    - gofmt
  settings:
    gci:
      # Standard library, others, ours.
      sections:
        - standard
        - default
        - prefix(github.com/pinnace-io/pinnace)
      custom-order: true
  exclusions:
    generated: strict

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
      template: |-
        SPDX-FileCopyrightText: 2026 The Pinnace Authors
        SPDX-License-Identifier: Apache-2.0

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

    nolintlint:
      require-explanation: true
      require-specific: true

    revive:
      rules:
        - name: exported
        - name: package-comments

    staticcheck:
      checks: ["all", "-ST1000", "-ST1003", "-ST1020", "-ST1021", "-ST1022", "-QF1008"]  # revive looks at comments; SetDefaults_X is a convention of defaulter-gen

  exclusions:
    generated: strict
    presets:
      - std-error-handling  # what Close, Print and their like return: nobody could do anything about it
    rules:
      # A table of cases is long and reads well; the same check over several subjects is a function.
      - path: _test\.go$
        linters: [funlen]
      # Flags of tests, and what all tests of a package share, have no other place.
      - path: _test\.go$
        linters: [gochecknoglobals]
      # Tests send what old clients send.
      - path: _test\.go$
        text: SA1019
        linters: [staticcheck]
      # Programs, as opposed to packages, begin a context; so does TestMain.
      - path: (^cmd/.*main\.go|main_test\.go)$
        linters: [forbidigo]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
