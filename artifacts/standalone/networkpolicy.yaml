# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pinnace
  namespace: pinnace-standalone
  labels:
    app.kubernetes.io/name: pinnace
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  # Deny all egress: by default, a standalone server makes no outgoing connections.
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - ports:
    - port: https
