# An exporter of disk health for bare metal, one for every rack.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: smartctl-exporter
spec:
  selector:
    matchLabels:
      app: smartctl-exporter
  template:
    metadata:
      labels:
        app: smartctl-exporter
    spec:
      nodeSelector: {example.com/rack: r12}
      containers:
      - name: smartctl
        image: quay.io/prometheuscommunity/smartctl-exporter:v0.11.0
        args:
        - --smartctl.interval=60s
        - --smartctl.device-exclude=^/dev/(loop|ram).*$
        securityContext: {privileged: true, runAsUser: 0}
        ports:
        - containerPort: 9633
          hostPort: 9633
          name: metrics
        volumeMounts:
        - mountPath: /hostdev
          name: dev
          readOnly: true
      volumes:
      - hostPath:
          path: /dev
        name: dev
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 5}}
