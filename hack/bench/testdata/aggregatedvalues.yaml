# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The only addition to the chart's defaults: a signer that approves and signs the same CSRs as kube-controller-manager.
signersConfig:
  authorities:
  - name: nodes
  signers:
  - signerName: kubernetes.io/kube-apiserver-client-kubelet
    authority: nodes
    approval:
    - {name: nodes, subresource: nodeclient}
