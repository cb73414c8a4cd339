# A mesh's plugin: metrics annotations, capabilities, optional ConfigMap, RollingUpdate by one.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: istio-cni-node
spec:
  selector:
    matchLabels:
      k8s-app: istio-cni-node
  template:
    metadata:
      annotations:
        sidecar.istio.io/inject: "false"
        prometheus.io/port: '15014'
        prometheus.io/path: '/metrics'
      labels:
        k8s-app: istio-cni-node
        sidecar.istio.io/inject: "false"
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - effect: NoSchedule
        operator: Exists
      - key: CriticalAddonsOnly
        operator: Exists
      priorityClassName: system-node-critical
      serviceAccountName: istio-cni
      terminationGracePeriodSeconds: 5
      containers:
      - name: install-cni
        image: "docker.io/istio/install-cni:1.20.3"
        readinessProbe:
          httpGet: {path: /readyz, port: 8000}
        securityContext:
          runAsGroup: 0
          runAsUser: 0
          runAsNonRoot: false
          privileged: true
          capabilities:
            drop: [ALL]
            add: [NET_ADMIN, NET_RAW, SYS_ADMIN]
        command: ["install-cni"]
        args: [--log_output_level=info]
        envFrom:
        - configMapRef: {name: istio-cni-config}
        env:
        - name: REPAIR_NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: REPAIR_RUN_AS_DAEMON
          value: 'true'
        - name: GOMAXPROCS
          valueFrom: {resourceFieldRef: {resource: limits.cpu}}
        volumeMounts:
        - mountPath: /host/opt/cni/bin
          name: cni-bin-dir
        - mountPath: /host/etc/cni/net.d
          name: cni-net-dir
        - mountPath: /var/run/istio-cni
          name: cni-socket-dir
        resources:
          requests:
            cpu: 100m
            memory: 100Mi
      volumes:
      - hostPath:
          path: /opt/cni/bin
        name: cni-bin-dir
      - hostPath:
          path: /etc/cni/net.d
        name: cni-net-dir
      - hostPath:
          path: /var/run/istio-cni
        name: cni-socket-dir
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
