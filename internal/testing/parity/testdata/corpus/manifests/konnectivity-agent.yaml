# A tunnel to the control plane with a projected token.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: konnectivity-agent
  labels:
    k8s-app: konnectivity-agent
spec:
  selector:
    matchLabels:
      k8s-app: konnectivity-agent
  template:
    metadata:
      labels:
        k8s-app: konnectivity-agent
    spec:
      priorityClassName: system-cluster-critical
      tolerations:
      - key: "CriticalAddonsOnly"
        operator: "Exists"
      containers:
      - name: konnectivity-agent
        image: registry.k8s.io/kas-network-proxy/proxy-agent:v0.29.0
        command: ["/proxy-agent"]
        args: ["--logtostderr=true", "--proxy-server-host=konnectivity.example.com", "--proxy-server-port=8132",
               "--admin-server-port=8133", "--health-server-port=8134",
               "--service-account-token-path=/var/run/secrets/tokens/konnectivity-agent-token", "--agent-identifiers=host=$(HOST_IP)"]
        env:
        - name: HOST_IP
          valueFrom:
            fieldRef:
              fieldPath: status.hostIP
        livenessProbe:
          httpGet: {port: 8134, path: /healthz}
          initialDelaySeconds: 15
          timeoutSeconds: 15
        volumeMounts:
        - name: konnectivity-agent-token
          mountPath: /var/run/secrets/tokens
      serviceAccountName: konnectivity-agent
      volumes:
      - name: konnectivity-agent-token
        projected:
          sources:
          - serviceAccountToken:
              path: konnectivity-agent-token
              audience: system:konnectivity-server
              expirationSeconds: 3600
