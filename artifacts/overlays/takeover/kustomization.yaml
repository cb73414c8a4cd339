# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves certificates.k8s.io/v1 in place of kube-apiserver, with a dedicated etcd.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../aggregated
components:
- ../../components/takeover
- ../../components/etcd
