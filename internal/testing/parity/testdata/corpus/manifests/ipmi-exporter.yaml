# An exporter with ports misplaced under volumeMounts, which strict validation detects.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ipmi-exporter
spec:
  selector: {matchLabels: {app: ipmi-exporter}}
  template:
    metadata:
      labels:
        app: ipmi-exporter
    spec:
      containers:
      - name: ipmi
        image: registry.example.com/mon/ipmi:1.8
        ports:
        - {name: http, containerPort: 9290}
        securityContext: {privileged: true}
        volumeMounts:
        - {name: ipmi0, mountPath: /dev/ipmi0, containerPort: 9290}
      volumes:
      - name: ipmi0
        hostPath: {path: /dev/ipmi0, type: CharDevice}
