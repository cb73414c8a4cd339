# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Refuses every write that Pinnace makes in the host.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: failing}
webhooks:
- name: failing.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  clientConfig: {url: "https://127.0.0.1:CLOSED_PORT/"}
  rules:
  - apiGroups: ["", apps, coordination.k8s.io, certificates.k8s.io, flowcontrol.apiserver.k8s.io, apiregistration.k8s.io]
    apiVersions: ["*"]
    resources: [secrets, events, daemonsets, leases, clustertrustbundles, flowschemas/status, apiservices]
    operations: ["*"]
