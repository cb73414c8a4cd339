# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Ingress is allowed from any source, because kube-apiserver uses the host network and no pod selector matches it. Pinnace
# authenticates and authorizes requests itself. Egress is unrestricted, because admission webhooks can have any address.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pinnace
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: https
