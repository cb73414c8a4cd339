# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The default values of v0.5.0, which lack more than those of later releases. "helm upgrade --reuse-values" uses them in place of the current ones.
mode: renamed
apiGroupSuffix: pinnace.dev
formerTakeover: false
replicas: 2
image:
  repository: pinnace
  tag: ""
  digest: ""
  pullPolicy: ""
imagePullSecrets: []
signersConfig: {}
defaultSigner: auto
daemonSetNamespaces: []
certificateRecordRetention: ""
crl:
  enabled: false
  nodePort: 0
acme:
  enabled: false
  url: ""
  nodePort: 0
backup:
  schedule: ""
  keep: 7
  volume: {}
etcd:
  external:
    servers: []
    prefix: /pinnace
    clientSecret: pinnace-etcd-client
  generateCertificates: true
  image: quay.io/coreos/etcd:v3.7.3
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
persistence:
  size: 8Gi
  storageClass: ""
standalone:
  servingNames: []
  etcdQuotaBytes: 3221225472
  allowEgress: false
service:
  type: ClusterIP
  nodePort: 0
  annotations: {}
networkPolicy:
  enabled: true
serviceMonitor:
  enabled: false
  labels: {}
resources:
  requests:
    cpu: 100m
    memory: 128Mi
podAnnotations: {}
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
platformAssignsIDs: false
nodeSelector: {}
tolerations: []
affinity: {}
