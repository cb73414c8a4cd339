# A stream processor for the edge: tolerations with seconds, host aliases.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: edge-kuiper
  labels:
    app: ekuiper
spec:
  selector:
    matchLabels:
      app: ekuiper
  template:
    metadata:
      labels:
        app: ekuiper
    spec:
      nodeSelector: {node-role.kubernetes.io/edge: ""}
      hostAliases: [{ip: 127.0.0.1, hostnames: [mqtt.local, broker.local]}, {ip: 10.1.2.3, hostnames: [cloud.example.com]}]
      tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 86400}, {key: edge, value: "true"}]
      containers: [{name: kuiper, image: "lfedge/ekuiper:1.12-slim", ports: [{containerPort: 9081}], env: [{name: MQTT_SOURCE__DEFAULT__SERVER, value: "tcp://broker.local:1883"}]}]
