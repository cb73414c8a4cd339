# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The default audit policy. It applies when --audit-log-path or --audit-webhook-config-file is set without
# --audit-policy-file, and logs certificate approval and signing, other writes, access to Secrets, and denied requests.
# To customize it:
#
#   pinnace audit-policy > policy.yaml
apiVersion: audit.k8s.io/v1
kind: Policy
metadata:
  name: pinnace
  annotations:
    # Policy rules cannot depend on the outcome of a request, so Pinnace omits these afterwards:
    #   granted-reads  Metadata-level events for authorized get, list and watch requests, except streams and clients' reads of Secrets
    #   private-keys   private keys that a client sent by accident, in bodies and error messages; all error messages about Secrets
    # Other API servers ignore this annotation.
    audit.pinnace.dev/omit: granted-reads,private-keys
# Log a request when it completes. Keep ResponseStarted: failed authentication (401) is logged only in that stage.
# The blocking-strict mode needs RequestReceived. Pinnace then ignores the next line; in a copy, remove it yourself.
omitStages: [RequestReceived]
omitManagedFields: true
rules:
# Health probes.
- level: None
  nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/version", "/version/"]
# High-volume writes: leader election and Events.
- level: None
  resources:
  - group: coordination.k8s.io
    resources: [leases]
  - group: ""
    resources: [events]
  - group: events.k8s.io
    resources: [events]
# Never log the contents of Secrets and ConfigMaps. The first matching rule applies, so add your own rules below this one.
- level: Metadata
  resources:
  - group: ""
    resources: [configmaps, secrets]
# CSR approval and signing, with conditions and certificate. Matches any group because of --api-group-suffix.
- level: RequestResponse
  verbs: [update, patch]
  resources:
  - group: "*"
    resources: [certificatesigningrequests/approval, certificatesigningrequests/status]
# Changes to permissions.
- level: Request
  verbs: [create, update, patch]
  resources:
  - group: rbac.authorization.k8s.io
# Everything else, without bodies: a TokenReview contains a token.
- level: Metadata
