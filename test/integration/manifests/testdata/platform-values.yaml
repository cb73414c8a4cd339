# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

daemonSetRecommendedLabels: true
commonLabels: {owner: platform}
podLabels: {tier: api}
podAnnotations: {sidecar: api}
nodeSelector: {pool: shared}
tolerations: [{operator: Exists}]
schedulerName: custom
dnsConfig: {options: [{name: ndots, value: "2"}]}
topologySpreadConstraints: [{topologyKey: rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]
podSecurityContext: {runAsUser: 1000680000}
containerSecurityContext: {readOnlyRootFilesystem: false}
readinessProbe: {failureThreshold: 5}
revisionHistoryLimit: 0
deploymentAnnotations: {note: deployment}
updateStrategy: {type: Recreate}
podDisruptionBudget: {maxUnavailable: 50%}
service: {labels: {exposed: "true"}}
serviceAccount: {annotations: {note: account}}
serviceMonitor: {enabled: true, interval: 1m, authorization: {credentials: {name: metrics, key: token}}}
networkPolicy: {egress: [{ports: [{port: 6443}]}]}
policyParameters: [{resource: configmaps}]
etcd:
  podLabels: {tier: storage}
  podAnnotations: {sidecar: storage}
  nodeSelector: {disk: fast}
  tolerations: []
  priorityClassName: ""
  quotaBytes: 3221225472
  extraArgs: [--log-level=warn]
backup:
  schedule: "@daily"
  volume: {nfs: {server: nas, path: /}}
  podAnnotations: {sidecar: backup}
  resources: {limits: {memory: 1Gi}}
