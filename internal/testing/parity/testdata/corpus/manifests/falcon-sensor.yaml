# An endpoint sensor with an init container that creates files, no liveness probe and a custom priority class.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: falcon-sensor
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: falcon-sensor
      crowdstrike.com/provider: crowdstrike
  template:
    metadata:
      annotations:
        sensor.falcon-system.crowdstrike.com/injection: disabled
      labels:
        app.kubernetes.io/name: falcon-sensor
        crowdstrike.com/provider: crowdstrike
    spec:
      tolerations: [{effect: NoSchedule, key: node-role.kubernetes.io/master}, {effect: NoSchedule, key: node-role.kubernetes.io/control-plane}, {effect: NoSchedule, key: kubernetes.azure.com/scalesetpriority, operator: Equal, value: spot}]
      nodeSelector: {kubernetes.io/os: linux}
      hostNetwork: true
      hostPID: true
      hostIPC: true
      priorityClassName: falcon-node
      initContainers:
      - name: init-falconstore
        image: registry.example.com/falcon-sensor:7.11.0
        command: [/bin/bash]
        args: ["-c", 'if [ -x "/opt/init.sh" ]; then echo "Executing"; bash /opt/init.sh; fi']
        resources: {requests: {cpu: 10m, memory: 50Mi}, limits: {cpu: 50m, memory: 100Mi, ephemeral-storage: 100M}}
        securityContext: {runAsUser: 0, privileged: true, readOnlyRootFilesystem: false, allowPrivilegeEscalation: true}
        volumeMounts: [{name: falconstore-hostdir, mountPath: /host_opt}]
      containers:
      - name: falcon-node-sensor
        image: registry.example.com/falcon-sensor:7.11.0
        envFrom: [{configMapRef: {name: falcon-sensor-config}}]
        securityContext: {runAsUser: 0, privileged: true, readOnlyRootFilesystem: false, allowPrivilegeEscalation: true}
        volumeMounts: [{name: falconstore, mountPath: /opt/CrowdStrike/falconstore}]
      serviceAccountName: falcon-sensor
      terminationGracePeriodSeconds: 60
      volumes: [{name: falconstore, hostPath: {path: /opt/CrowdStrike/falconstore}}, {name: falconstore-hostdir, hostPath: {path: /opt}}]
