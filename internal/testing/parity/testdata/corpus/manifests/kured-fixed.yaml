# kured.yaml with the number quoted.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kured-fixed
  labels:
    name: kured
spec:
  selector:
    matchLabels:
      name: kured
  template:
    metadata:
      labels:
        name: kured
    spec:
      hostPID: true
      containers:
      - {name: kured, image: "ghcr.io/kubereboot/kured:1.15.0", securityContext: {privileged: false, capabilities: {drop: ["*"], add: [CAP_KILL]}}, env: [{name: KURED_NODE_ID, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: PERIOD, value: "60"}], command: [/usr/bin/kured], volumeMounts: [{name: sentinel, mountPath: /sentinel, readOnly: true}]}
      volumes: [{name: sentinel, hostPath: {path: /var/run, type: Directory}}]
