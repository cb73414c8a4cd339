# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Pinnace's base permissions. Those on APIServices are in components/renamed and components/takeover.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- serviceaccount.yaml
- delegation.yaml
- admission.yaml
- serving-secret.yaml
