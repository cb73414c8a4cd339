# A security and metrics agent: kernel headers, dshm, memory volume, secret volume.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: sysdig-agent
  labels:
    app: sysdig-agent
spec:
  selector:
    matchLabels:
      app: sysdig-agent
  template:
    metadata:
      labels:
        app: sysdig-agent
    spec:
      volumes:
      - {name: modprobe-d, hostPath: {path: /etc/modprobe.d}}
      - {name: dshm, emptyDir: {medium: Memory}}
      - {name: dev-vol, hostPath: {path: /dev}}
      - {name: sysdig-agent-config, configMap: {name: sysdig-agent, optional: true}}
      - {name: sysdig-agent-secrets, secret: {secretName: sysdig-agent}}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      hostPID: true
      tolerations: [{effect: NoSchedule, key: node-role.kubernetes.io/master}]
      terminationGracePeriodSeconds: 5
      containers:
      - name: sysdig-agent
        image: quay.io/sysdig/agent
        imagePullPolicy: Always
        securityContext: {privileged: true, runAsUser: 0}
        resources:
          limits:
            cpu: 2000m
            memory: 1536Mi
          requests:
            cpu: 600m
            memory: 512Mi
        readinessProbe: {exec: {command: ["test", "-e", "/opt/draios/logs/running"]}, initialDelaySeconds: 10}
        volumeMounts:
        - {mountPath: /host/dev, name: dev-vol, readOnly: false}
        - {mountPath: /dev/shm, name: dshm}
        - {mountPath: /opt/draios/etc/kubernetes/config, name: sysdig-agent-config}
        - {mountPath: /opt/draios/etc/kubernetes/secrets, name: sysdig-agent-secrets}
