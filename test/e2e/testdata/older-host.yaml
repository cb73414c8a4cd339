# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A control plane with the APIs of Kubernetes 1.34, the oldest version that 1.37 can emulate.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer:
    extraArgs:
      emulated-version: "1.34"
  controllerManager:
    extraArgs:
      emulated-version: "1.34"
  scheduler:
    extraArgs:
      emulated-version: "1.34"
