# A reboot daemon with locks, signals, hostPID and a number where a string is required (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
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
      serviceAccountName: kured
      hostPID: true
      restartPolicy: Always
      containers:
      - name: kured
        image: ghcr.io/kubereboot/kured:1.15.0
        imagePullPolicy: IfNotPresent
        securityContext: {privileged: true, readOnlyRootFilesystem: true}
        ports: [{containerPort: 8080, name: metrics}]
        env: [{name: KURED_NODE_ID, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: PERIOD, value: 60}]
        command: [/usr/bin/kured, --reboot-sentinel=/sentinel/reboot-required, --reboot-method=signal]
  updateStrategy: {type: RollingUpdate}
