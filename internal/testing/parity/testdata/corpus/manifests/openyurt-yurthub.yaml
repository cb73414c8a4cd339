# An edge proxy with a certificate of the pod in three files.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: openyurt-yurthub
spec:
  selector:
    matchLabels:
      app: yurthub
  template:
    metadata:
      labels:
        app: yurthub
    spec:
      hostNetwork: true
      containers: [{name: yurthub, image: "openyurt/yurthub:v1.4.0", command: [yurthub, "--v=2", --bind-address=127.0.0.1], livenessProbe: {httpGet: {host: 127.0.0.1, path: /v1/healthz, port: 10267}, initialDelaySeconds: 300}, securityContext: {capabilities: {add: [NET_ADMIN, NET_RAW]}}, volumeMounts: [{name: pki, mountPath: /pki}]}]
      volumes: [{name: pki, projected: {defaultMode: 0444, sources: [{podCertificate: {signerName: example.com/edge, keyType: ECDSAP256, keyPath: tls.key, certificateChainPath: tls.crt, userAnnotations: {example.com/pool: edge}}}, {clusterTrustBundle: {name: "example.com:edge:ca", path: ca.crt}}, {downwardAPI: {items: [{path: node, fieldRef: {fieldPath: metadata.name}}]}}]}}]
