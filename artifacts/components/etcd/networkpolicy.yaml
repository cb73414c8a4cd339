# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pinnace-etcd
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace
    ports:
    - port: client
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-etcd
    ports:
    # A member without data uses the client port to rejoin. The ports are numbers because its init container serves 2380 too.
    - port: 2379
    - port: 2380
  # Allow metrics scrapes from any source.
  - ports:
    - port: metrics
  egress:
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-etcd
    ports:
    - port: 2379
    - port: 2380
  # Allow DNS to any destination, because some clusters run a DNS cache on each node.
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    # A policy applies to the port of the DNS pods, which is 5353 on OpenShift.
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
