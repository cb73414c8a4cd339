# A node metrics exporter with one host port and regular expressions in its args.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: node-exporter
spec:
  selector: {matchLabels: {app.kubernetes.io/name: node-exporter}}
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
      labels:
        app.kubernetes.io/name: node-exporter
        app.kubernetes.io/version: 1.7.0
    spec:
      automountServiceAccountToken: false
      containers:
      - name: node-exporter
        image: quay.io/prometheus/node-exporter:v1.7.0
        args:
        - --web.listen-address=127.0.0.1:9100
        - --path.sysfs=/host/sys
        - --path.rootfs=/host/root
        - --no-collector.wifi
        - --collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run/k3s/containerd/.+|var/lib/kubelet/pods/.+)($|/)
        resources:
          limits:
            cpu: 250m
            memory: 180Mi
          requests: {cpu: 102m, memory: 180Mi}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities: {add: [SYS_TIME], drop: [ALL]}
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: sys
          mountPath: /host/sys
          readOnly: true
          mountPropagation: HostToContainer
        - name: root
          mountPath: /host/root
          readOnly: true
          mountPropagation: HostToContainer
      - name: kube-rbac-proxy
        image: quay.io/brancz/kube-rbac-proxy:v0.16.0
        args: ["--secure-listen-address=[$(IP)]:9100", "--upstream=http://127.0.0.1:9100/"]
        env:
        - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        ports: [{containerPort: 9100, hostPort: 9100, name: https}]
        resources:
          limits:
            cpu: 20m
            memory: 40Mi
          requests: {cpu: 10m, memory: 20Mi}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true, runAsGroup: 65532, runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      hostNetwork: true
      hostPID: true
      nodeSelector: {kubernetes.io/os: linux}
      priorityClassName: system-cluster-critical
      securityContext: {runAsGroup: 65534, runAsNonRoot: true, runAsUser: 65534}
      serviceAccountName: node-exporter
      tolerations: [{operator: Exists}]
      volumes:
      - name: sys
        hostPath: {path: /sys}
      - name: root
        hostPath: {path: /}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}
