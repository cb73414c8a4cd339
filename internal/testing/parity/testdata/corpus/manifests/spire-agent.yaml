# A workload identity agent: init container that waits, probes on sockets, host pid.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: spire-agent
  labels:
    app: spire-agent
spec:
  selector:
    matchLabels:
      app: spire-agent
  template:
    metadata:
      labels:
        app: spire-agent
    spec:
      hostPID: true
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      serviceAccountName: spire-agent
      initContainers: [{name: init, image: "cgr.dev/chainguard/wait-for-it", args: ["-t", "30", "-h", spire-server, "-p", "8081"]}]
      containers:
      - {name: spire-agent, image: "ghcr.io/spiffe/spire-agent:1.9.0", args: ["-config", "/run/spire/config/agent.conf"], volumeMounts: [{name: spire-config, mountPath: /run/spire/config, readOnly: true}, {name: spire-bundle, mountPath: /run/spire/bundle}, {name: spire-agent-socket, mountPath: /run/spire/sockets, readOnly: false}, {name: spire-token, mountPath: /var/run/secrets/tokens}], livenessProbe: {httpGet: {path: /live, port: 8080}, failureThreshold: 2, initialDelaySeconds: 15, periodSeconds: 60, timeoutSeconds: 3}, readinessProbe: {httpGet: {path: /ready, port: 8080}, initialDelaySeconds: 5, periodSeconds: 5}}
      volumes:
      - {name: spire-config, configMap: {name: spire-agent}}
      - {name: spire-bundle, projected: {sources: [{clusterTrustBundle: {signerName: spiffe.io/server, labelSelector: {matchLabels: {env: prod}}, optional: true, path: bundle.pem}}, {podCertificate: {signerName: example.com/agent, keyType: ED25519, maxExpirationSeconds: 86400, credentialBundlePath: creds.pem}}]}}
      - {name: spire-agent-socket, hostPath: {path: /run/spire/sockets, type: DirectoryOrCreate}}
      - {name: spire-token, projected: {sources: [{serviceAccountToken: {path: spire-agent, expirationSeconds: 7200, audience: spire-server}}]}}
