# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# docs/operations/helm.md explains how to install, configure and upgrade the chart.

# renamed or takeover (both are aggregated mode), or standalone.
mode: renamed
# The domain of the renamed groups.
apiGroupSuffix: pinnace.dev
# Allows an upgrade from mode=takeover to mode=renamed. Follow docs/operations/takeover.md.
formerTakeover: false
# Standalone mode always has one replica, because its CA is on its volume.
replicas: 2
# For aggregated mode, if the control plane cannot reach port 7443 of the pods. See docs/operations/helm-values.md#host-network.
hostNetwork: false
# The pods' HTTPS port in aggregated mode, 1024 or higher. The Service keeps port 443.
securePort: 7443

# Pinnace's image, which the init container of the bundled etcd also runs.
image:
  repository: pinnace
  # Defaults to the chart's appVersion.
  tag: ""
  digest: ""
  pullPolicy: ""
imagePullSecrets: []

# The fields of a SignersConfiguration: authorities, signers, podSigners and retention.
# See docs/reference/signers.md. Mount CA files with extraVolumes.
signersConfig: {}
# Adds the signers pinnace.dev/serving, /client and /peer in aggregated mode. With "auto", a new installation has them, and an
# upgrade changes nothing. true adds them, and false removes them.
defaultSigner: auto
# Adds the signer pinnace.dev/pods, which gives any pod a certificate for <service account>.<namespace>.svc. It needs mode=renamed and Kubernetes 1.37.
# With "auto", "helm install" adds it if the cluster supports it, unless defaultSigner is false. An upgrade changes nothing, and Argo CD and
# "helm template" need true. See docs/reference/pod-certificates.md.
defaultPodSigner: auto
# Existing namespaces in which renamed DaemonSets run pods.
# Also installs an admission policy that guards their native copies. See docs/operations/daemonsets.md.
daemonSetNamespaces: []
# Lets the copies keep the labels app.kubernetes.io/instance and managed-by. Do not set this if a deployment tool prunes by them.
daemonSetRecommendedLabels: false
# Webhooks and policies for daemonsets.apps that Pinnace cannot reach or that are not idempotent, by name. List only those that ignore
# the user: the cluster still applies them, but with Pinnace as the user. See docs/operations/daemonsets.md#admission.
daemonSetExemptWebhooks: []
# In aggregated mode, reserves a part of kube-apiserver's capacity for the requests that Pinnace needs to serve yours. Turn it off only if you
# may not manage FlowSchemas and PriorityLevelConfigurations. See docs/operations/aggregated.md#priority-levels.
priorityLevels:
  enabled: true
# The parameters that Pinnace may read for admission policies that match its resources. "pinnace doctor" prints the missing entries.
# Each is {apiGroup, resource, namespace, name}, such as {resource: configmaps, namespace: policies, name: limits}.
# For aggregated mode. See docs/operations/helm-values.md#admission-policies-with-parameters.
policyParameters: []
# How long the record of a certificate is kept after it expires, such as 2160h. "" means the server's default.
certificateRecordRetention: ""
# Serves CRLs over plain HTTP, without authentication, on port 80 of the Service.
# The NetworkPolicy then allows that. In the cluster, a signer's crlBaseURL is http://pinnace.NAMESPACE.svc.
crl:
  enabled: false
  nodePort: 0
  # The pods' port. The Service keeps port 80.
  containerPort: 8080
# Serves ACME on port 8443 of the Service. See docs/operations/acme.md.
acme:
  enabled: false
  # Where clients reach that port. "" means https://pinnace.NAMESPACE.svc:8443.
  url: ""
  nodePort: 0
  # The pods' port. The Service keeps port 8443.
  containerPort: 8443
# Scheduled backups in aggregated mode. See docs/operations/backup-restore.md#schedule-backups.
backup:
  # A cron expression, such as "0 3 * * *". "" disables backups.
  schedule: ""
  # How many backups to keep. 0 keeps all.
  keep: 7
  # A volume source whose data outlives the namespace, such as {nfs: {server: nas, path: /pinnace}}.
  volume: {}
  cronJobAnnotations: {}
  serviceAccount:
    annotations: {}
  # podLabels, podAnnotations and resources default to Pinnace's. See also the values at the end of this file.

etcd:
  # Without servers, aggregated mode gets a three-member etcd, and standalone mode embeds one.
  external:
    # The URLs of your own etcd.
    servers: []
    # The prefix of Pinnace's keys in that etcd.
    prefix: /pinnace
    # A Secret with ca.crt, tls.crt and tls.key, or "" for none.
    clientSecret: pinnace-etcd-client
  # Generates certificates for the bundled etcd, valid for 10 years. Helm's release history also contains their keys.
  # Set to false if you apply the output of "helm template", which has new certificates each time. For Argo CD, see artifacts/argocd.
  generateCertificates: true
  # Defaults to the version that Pinnace embeds. Before you change it, see docs/operations/etcd.md#upgrades.
  image: quay.io/coreos/etcd:v3.7.5
  imagePullPolicy: ""
  # The size limit of the database. 0 means etcd's default, 2 GiB. Keep it under 40% of persistence.size.
  quotaBytes: 0
  # See also the values at the end of this file.
  podLabels: {}
  podAnnotations: {}
  statefulSetAnnotations: {}
  extraArgs: []
  extraEnv: []
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  podDisruptionBudget:
    enabled: true
  resources:
    requests:
      cpu: 100m
      memory: 128Mi

# The volume of each etcd member, or of the standalone server.
persistence:
  size: 8Gi
  storageClass: ""

standalone:
  # Lets the cluster's pods log in as their service accounts. Bindings of service accounts that Pinnace has stored then apply.
  # See docs/operations/standalone.md#let-pods-log-in.
  podLogins: false
  # Additional DNS names and IP addresses for the serving certificate.
  servingNames: []
  # The size limit of embedded etcd's database, 3 GiB.
  # Keep it under 40% of persistence.size: the volume also holds the WAL, and a second copy during defragmentation.
  etcdQuotaBytes: 3221225472
  # Allows outgoing connections, which webhooks and JWT issuers require. External etcd implies it.
  allowEgress: false
  # With "", Helm gives a new StatefulSet Parallel, which a rollback needs. Set that yourself under Argo CD or "helm template".
  podManagementPolicy: ""

# For aggregated mode: a Secret with tls.crt and tls.key for pinnace.NAMESPACE.svc. "" lets Pinnace generate the certificate and set the
# APIServices' caBundle. See docs/operations/helm-values.md#serving-certificate-from-cert-manager.
# With a Secret, you or cert-manager set the caBundle, and the ServiceMonitor also needs ca.crt in it.
servingCertificateSecret: ""
# Applies to each APIService, in aggregated mode.
apiService:
  annotations: {}

service:
  type: ClusterIP
  nodePort: 0
  labels: {}
  annotations: {}
serviceAccount:
  labels: {}
  annotations: {}
networkPolicy:
  enabled: true
  # Egress rules for Pinnace and its backups, to which the chart adds DNS and the bundled etcd. See docs/operations/helm-values.md#connections.
  egress: []
# With two or more replicas. You can set minAvailable, which defaults to 1, or maxUnavailable.
podDisruptionBudget:
  enabled: true
# Creates a ServiceMonitor for the Prometheus operator, in aggregated mode.
serviceMonitor:
  enabled: false
  labels: {}
  interval: ""
  scrapeTimeout: ""
  relabelings: []
  metricRelabelings: []
  # A token in a Secret of this namespace, such as {credentials: {name: metrics-token, key: token}}. It replaces bearerTokenFile,
  # with which Prometheus sends its own token.
  authorization: {}
# These need Prometheus to scrape Pinnace, as with serviceMonitor.enabled. See docs/operations/monitoring.md.
monitoring:
  # Creates a PrometheusRule for the Prometheus operator.
  alerts:
    enabled: false
    # For the ruleSelector of your Prometheus, such as {release: kube-prometheus-stack}.
    labels: {}
  # Creates a ConfigMap with the label grafana_dashboard=1, for Grafana's sidecar.
  dashboard:
    enabled: false
    labels: {}
    annotations: {}

# Labels for every object and pod, except volume claims, whose template is immutable. No selector uses them.
commonLabels: {}
# How many old revisions the Deployment and the StatefulSets keep.
# revisionHistoryLimit: 10

# These apply to Pinnace's Deployment, or to its StatefulSet in standalone mode.
deploymentAnnotations: {}
# The Deployment's strategy.
updateStrategy: {}
statefulSetAnnotations: {}
# Timings, such as {failureThreshold: 5}.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}
resources:
  requests:
    cpu: 100m
    memory: 128Mi
podLabels: {}
podAnnotations: {}
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Set to true to omit user and group IDs, as OpenShift requires. Otherwise they are 65532.
platformAssignsIDs: false

# These and imagePullSecrets also apply to etcd and to backups, unless you set the same key under "etcd" or "backup", even to an empty value.
# Backups inherit no pod affinity, spread constraints or priority class.
nodeSelector: {}
tolerations: []
affinity: {}
# These replace the default spread over nodes. Omit the labelSelector, so that each workload gets its own.
topologySpreadConstraints: []
schedulerName: ""
runtimeClassName: ""
dnsConfig: {}
hostAliases: []
# Each field replaces that of the default, which meets the restricted Pod Security Standard.
podSecurityContext: {}
containerSecurityContext: {}
# If omitted, aggregated mode uses system-cluster-critical. "" means none.
# priorityClassName: ""
