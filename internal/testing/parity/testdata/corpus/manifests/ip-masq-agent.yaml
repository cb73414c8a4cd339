# A masquerading agent of a cloud, optional ConfigMap.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ip-masq-agent
spec:
  selector: {matchLabels: {k8s-app: ip-masq-agent}}
  template:
    metadata:
      labels:
        k8s-app: ip-masq-agent
    spec:
      hostNetwork: true
      containers:
      - name: ip-masq-agent
        image: registry.k8s.io/networking/ip-masq-agent:v2.9.3
        args: [--masq-chain=IP-MASQ, --nomasq-all-reserved-ranges]
        resources:
          requests: {cpu: 10m, memory: 16Mi}
        securityContext:
          privileged: false
          capabilities: {drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW"]}
        volumeMounts:
        - {name: config, mountPath: /etc/config}
      volumes:
      - name: config
        configMap:
          name: ip-masq-agent
          optional: true
          items: [{key: config, path: ip-masq-agent}]
      nodeSelector:
        node.kubernetes.io/masq-agent-ds-ready: "true"
      tolerations:
      - {effect: NoSchedule, operator: Exists}
      - {effect: NoExecute, operator: Exists}
      - {key: "CriticalAddonsOnly", operator: "Exists"}
