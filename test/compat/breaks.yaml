# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# What the last release's user documentation shows, but deliberately no longer works. Copy each name from the test that fails.
# The step is text in the section "Upgrade from" that release, in docs/upgrading.md. For example:
#
# - breaks: ["pinnace backup --force", "go undefined: app.Run"]
#   step: Pass `--yes` instead

- breaks:
  - 'go could not import github.com/pinnace-io/pinnace/pkg/apis/signers (invalid package name: "")'
  - 'go could not import github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests (invalid package name: "")'
  - 'go could not import github.com/pinnace-io/pinnace/pkg/pki (invalid package name: "")'
  - 'go could not import github.com/pinnace-io/pinnace/pkg/pki/signing (invalid package name: "")'
  step: Sign with the server's [signers](reference/signers.md), or write a controller with the [client module](../client)
- breaks:
  - 'go could not import github.com/pinnace-io/pinnace/pkg/apis/coordination (invalid package name: "")'
  step: Use the types in `k8s.io/api`
