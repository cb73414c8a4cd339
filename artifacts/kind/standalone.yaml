# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A cluster for overlays/standalone-nodeport. It forwards port 7443 of the host to Pinnace.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
name: pinnace-standalone
nodes:
# The default node image of kind 0.33.0.
- role: control-plane
  image: kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5
  extraPortMappings:
  - listenAddress: 127.0.0.1
    hostPort: 7443
    containerPort: 30743
