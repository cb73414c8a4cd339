# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs the issuer in a cluster, against the standalone Pinnace in the namespace pinnace-standalone. Apply this file to the cluster,
# and rbac.yaml to Pinnace.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: certificate-issuer
  namespace: default
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: pinnace-kubeconfig
  namespace: default
data:
  kubeconfig: |
    apiVersion: v1
    kind: Config
    clusters: [{name: pinnace, cluster: {server: "https://pinnace.pinnace-standalone.svc", certificate-authority: ca.crt}}]
    users: [{name: pod, user: {tokenFile: token}}]
    contexts: [{name: pinnace, context: {cluster: pinnace, user: pod}}]
    current-context: pinnace
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: certificate-issuer
  namespace: default
spec:
  selector:
    matchLabels: {app: certificate-issuer}
  template:
    metadata:
      labels: {app: certificate-issuer}
    spec:
      serviceAccountName: certificate-issuer
      containers:
      - name: issuer
        image: certificate-issuer:dev
        args: [--kubeconfig=/run/pinnace/kubeconfig, --ca-cert=/run/ca/tls.crt, --ca-key=/run/ca/tls.key]
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        volumeMounts:
        - {name: pinnace, mountPath: /run/pinnace, readOnly: true}
        - {name: ca, mountPath: /run/ca, readOnly: true}
      volumes:
      # The login. The kubelet keeps the token and the roots current, and client-go reloads both.
      - name: pinnace
        projected:
          sources:
          - serviceAccountToken: {audience: pinnace.pinnace-standalone.svc, path: token}
          - clusterTrustBundle: {name: pinnace.pinnace-standalone.svc, path: ca.crt}
          - configMap: {name: pinnace-kubeconfig}
      # The CA with which this example signs.
      - name: ca
        secret: {secretName: certificate-issuer-ca}
