# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A cluster for overlays/takeover. It has one node, because other nodes would join through the CSR API, which is unavailable
# until Pinnace runs.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
name: pinnace-takeover
runtimeConfig:
  certificates.k8s.io/v1: "false"
# Pinnace does not serve this kind. With the gate on, the Node authorizer waits for it and kube-apiserver never becomes ready.
featureGates:
  PodCertificateRequest: false
# With the publisher enabled, kube-controller-manager exits if it starts while Pinnace is down.
kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  controllerManager:
    extraArgs:
      controllers: "*,bootstrapsigner,tokencleaner,-kube-apiserver-serving-clustertrustbundle-publisher-controller"
nodes:
# The default node image of kind 0.33.0.
- role: control-plane
  image: kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5
