# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The pod that custom-values.yaml must produce.
metadata:
  generateName: pinnace-
  namespace: pinnace-system
  labels: {app.kubernetes.io/name: pinnace}
  annotations: {team: security}
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 70
  imagePullSecrets: [{name: registry}]
  priorityClassName: high
  nodeSelector: {pool: system}
  tolerations: [{operator: Exists}]
  containers:
  - name: pinnace
    image: registry.example:5000/pinnace:1.10
    imagePullPolicy: Always
    args:
    - standalone
    - --data-dir=/data/pinnace
    - --bind-address=0.0.0.0
    - "--serving-names=pinnace.pinnace-system.svc,*.example.com,2001:db8::"
    - --etcd-servers=http://a.example:2379,http://b.example:2379
    - --etcd-prefix=/ca
    - --signers-config=/etc/pinnace/signers/signers.yaml
    - --certificate-record-retention=2160h
    - "--token-auth-file=/tokens/a: #b"
    env:
    - {name: PINNACE_DATA_DIR, value: /data/pinnace}
    - {name: GOGC, value: "50"}
    livenessProbe:
      httpGet: {scheme: HTTPS, port: https, path: "/livez?exclude=etcd"}
      timeoutSeconds: 15
      failureThreshold: 8
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: signers, mountPath: /etc/pinnace/signers, readOnly: true}
    - {name: tokens, mountPath: /tokens}
  volumes:
  - {name: signers, configMap: {name: pinnace-signers}}
  - {name: tokens, secret: {secretName: tokens}}
  - {name: data, emptyDir: {}}
