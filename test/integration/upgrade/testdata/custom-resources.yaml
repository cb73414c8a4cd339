apiVersion: example.com/v1
kind: Fixture
metadata: {name: fixture, namespace: default, labels: {team: edge}}
spec: {replicas: 3}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: fixture}
webhooks:
- name: deletion.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  # The CA bundle is invalid, so the server never connects to this URL.
  clientConfig: {url: "https://127.0.0.1:1", caBundle: aW52YWxpZA==}
  rules: [{apiGroups: [example.com], apiVersions: [v1], resources: [fixtures], operations: [DELETE]}]
