# A monitoring vendor's agent: four containers that share a config volume, container annotations.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: datadog-agent
spec:
  selector:
    matchLabels:
      app: datadog
  template:
    metadata:
      annotations:
        container.apparmor.security.beta.kubernetes.io/system-probe: unconfined
        container.seccomp.security.alpha.kubernetes.io/system-probe: localhost/system-probe
      labels:
        app: datadog
    spec:
      hostPID: true
      serviceAccountName: datadog
      automountServiceAccountToken: true
      containers:
      - name: agent
        image: "gcr.io/datadoghq/agent:7.51.0"
        command: ["agent", "run"]
        ports:
        - {containerPort: 8125, name: dogstatsdport, protocol: UDP}
        env:
        - {name: DD_API_KEY, valueFrom: {secretKeyRef: {name: "datadog", key: api-key}}}
        - name: DD_KUBERNETES_KUBELET_HOST
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.hostIP
        - name: DD_LEADER_ELECTION
          value: 'true'
        - name: DD_HEALTH_PORT
          value: '5555'
        volumeMounts:
        - mountPath: /etc/datadog-agent
          name: config
        - mountPath: /host/proc
          name: procdir
          readOnly: true
          mountPropagation: None
        livenessProbe: {failureThreshold: 6, httpGet: {path: /live, port: 5555, scheme: HTTP}, initialDelaySeconds: 15, periodSeconds: 15, successThreshold: 1, timeoutSeconds: 5}
        startupProbe: {failureThreshold: 6, httpGet: {path: /startup, port: 5555}, periodSeconds: 15}
      - name: trace-agent
        image: "gcr.io/datadoghq/agent:7.51.0"
        command: ["trace-agent", "-config=/etc/datadog-agent/datadog.yaml"]
        ports: [{containerPort: 8126, hostPort: 8126, name: traceport, protocol: TCP}]
        volumeMounts: [{name: config, mountPath: /etc/datadog-agent, readOnly: true}]
        livenessProbe: {initialDelaySeconds: 15, periodSeconds: 15, tcpSocket: {port: 8126}, timeoutSeconds: 5}
      - name: system-probe
        image: "gcr.io/datadoghq/agent:7.51.0"
        securityContext: {capabilities: {add: [SYS_ADMIN, SYS_RESOURCE, SYS_PTRACE, NET_ADMIN, NET_BROADCAST, NET_RAW, IPC_LOCK, CHOWN, DAC_READ_SEARCH]}, privileged: false}
        command: ["system-probe", "--config=/etc/datadog-agent/system-probe.yaml"]
        volumeMounts: [{name: config, mountPath: /etc/datadog-agent}, {name: debugfs, mountPath: /sys/kernel/debug, mountPropagation: None}]
      initContainers:
      - {name: init-volume, image: "gcr.io/datadoghq/agent:7.51.0", command: ["bash", "-c"], args: ["cp -r /etc/datadog-agent /opt"], volumeMounts: [{name: config, mountPath: /opt/datadog-agent}], resources: {}}
      - {name: seccomp-setup, image: "gcr.io/datadoghq/agent:7.51.0", command: [cp, /etc/config/system-probe-seccomp.json, /host/var/lib/kubelet/seccomp/system-probe], volumeMounts: [{name: seccomp-root, mountPath: /host/var/lib/kubelet/seccomp}]}
      volumes:
      - {name: config, emptyDir: {}}
      - hostPath:
          path: /proc
        name: procdir
      - hostPath:
          path: /sys/kernel/debug
        name: debugfs
      - hostPath:
          path: /var/lib/kubelet/seccomp
        name: seccomp-root
  updateStrategy: {rollingUpdate: {maxUnavailable: 10%}, type: RollingUpdate}
