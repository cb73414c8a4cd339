# A metrics agent with many host mounts, a config checksum and Secrets in env.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: telegraf-ds
spec:
  selector: {matchLabels: {name: telegraf-ds}}
  template:
    metadata:
      annotations:
        checksum/config: 2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae
      labels:
        name: telegraf-ds
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      containers: [{name: telegraf-ds, image: "docker.io/library/telegraf:1.29-alpine", imagePullPolicy: IfNotPresent, env: [{name: HOSTIP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}, {name: HOST_PROC, value: /hostfs/proc}, {name: INFLUX_TOKEN, valueFrom: {secretKeyRef: {name: influx, key: token, optional: true}}}], resources: {requests: {cpu: 0.1, memory: 256Mi}, limits: {cpu: 1, memory: 2Gi}}, volumeMounts: [{name: hostfsro, mountPath: /hostfs, readOnly: true}, {name: config, mountPath: /etc/telegraf}]}]
      volumes: [{name: hostfsro, hostPath: {path: /}}, {name: config, configMap: {name: telegraf-ds}}]
