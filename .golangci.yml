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
    - depguard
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
    # internal/architecture tests the same directions. Here they are for editors, with the reason at the line.
    depguard:
      rules:
        kubernetes:
          list-mode: lax
          files:
            - "!$test"
            - "!**/pkg/apis/podtemplate/**"
            - "!**/pkg/authz/rbac/**"
          deny:
            - pkg: k8s.io/kubernetes
              desc: that module is no library; only the adapters pkg/apis/podtemplate and pkg/authz/rbac use it
        apis:
          list-mode: lax
          files: ["**/pkg/apis/**", "**/pkg/generated/**", "!$test"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/pkg/pki, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/etcd, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/registry, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/admission, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authn, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authz, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/controllers, desc: "API types know nothing of servers: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/server, desc: "API types know nothing of servers: imports point down"}
        pki-and-etcd:
          list-mode: lax
          files: ["**/pkg/pki/**", "**/pkg/etcd/**", "!$test"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/pkg/registry, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/admission, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authn, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authz, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/controllers, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/server, desc: "pki and etcd are below what is served: imports point down"}
            - {pkg: k8s.io/client-go/kubernetes, desc: "pki and etcd have no Kubernetes clients"}
        registry:
          list-mode: lax
          files: ["**/pkg/registry/**", "!$test"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/pkg/admission, desc: "a strategy never sees admission: the store is handed it as a function"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authn, desc: "a strategy finds the user in the request"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/authz, desc: "a strategy asks the authorizer that it was given"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/controllers, desc: "imports point down"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/server, desc: "imports point down"}
        admission:
          list-mode: lax
          files: ["**/pkg/admission/**", "!$test"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/pkg/registry, desc: "admission never sees a registry: it decides from the request"}
        server:
          list-mode: lax
          files: ["!**/cmd/**", "!**/pkg/server/**", "!**/pkg/envtest/**", "!**/pkg/integration/**", "!**/internal/testserver/**", "!$test"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/pkg/server$, desc: "only cmd, envtest and integration know the composition root"}
            - {pkg: github.com/pinnace-io/pinnace/pkg/server/options, desc: "a component takes its own config struct"}
        tests-only:
          list-mode: lax
          files: ["!$test", "!**/internal/{gen,issuer,kube,parity,testserver}/**", "!**/hack/**"]
          deny:
            - {pkg: github.com/pinnace-io/pinnace/internal/gen, desc: "this package is for tests"}
            - {pkg: github.com/pinnace-io/pinnace/internal/issuer, desc: "this package is for tests"}
            - {pkg: github.com/pinnace-io/pinnace/internal/kube$, desc: "this package is for tests"}
            - {pkg: github.com/pinnace-io/pinnace/internal/parity, desc: "this package is for tests"}
            - {pkg: github.com/pinnace-io/pinnace/internal/testserver, desc: "this package is for tests"}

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
