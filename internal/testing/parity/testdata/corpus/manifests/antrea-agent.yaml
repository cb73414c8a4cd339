# An Open vSwitch agent with its switch in a second container, a named liveness port.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: antrea-agent
  labels:
    app: antrea
    component: antrea-agent
spec:
  selector:
    matchLabels:
      app: antrea
      component: antrea-agent
  updateStrategy:
    type: RollingUpdate
  template:
    metadata:
      labels:
        app: antrea
        component: antrea-agent
    spec:
      containers:
      - name: antrea-agent
        image: projects.registry.example.com/antrea/antrea-agent-ubuntu:v1.15.0
        args: ["--config", /etc/antrea/antrea-agent.conf, --logtostderr=false, --log_dir=/var/log/antrea, --alsologtostderr, --log_file_max_size=100, --log_file_max_num=4]
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        livenessProbe:
          exec:
            command: ["/bin/sh", "-c", "container_liveness_probe agent"]
          initialDelaySeconds: 10
          timeoutSeconds: 10
          failureThreshold: 8
        readinessProbe:
          httpGet:
            path: /readyz
            port: api
            host: localhost
            scheme: HTTPS
          initialDelaySeconds: 5
          failureThreshold: 8
        ports:
        - name: api
          containerPort: 10350
        resources:
          requests:
            cpu: 200m
        securityContext:
          privileged: true
        volumeMounts:
        - name: antrea-config
          mountPath: /etc/antrea/antrea-agent.conf
          readOnly: true
          subPath: antrea-agent.conf
        - name: host-var-run-antrea
          mountPath: /var/run/antrea
        - name: host-var-run-antrea
          mountPath: /var/run/openvswitch
          subPath: openvswitch
        - name: host-var-run-netns
          mountPath: /host/var/run/netns
          readOnly: true
          mountPropagation: HostToContainer
      - name: antrea-ovs
        image: projects.registry.example.com/antrea/antrea-agent-ubuntu:v1.15.0
        command: [start_ovs]
        args: [--log_file_max_size=100, --log_file_max_num=4]
        securityContext:
          capabilities:
            add: [SYS_NICE, NET_ADMIN, SYS_ADMIN, IPC_LOCK]
        volumeMounts:
        - name: host-var-run-antrea
          mountPath: /var/run/openvswitch
          subPath: openvswitch
      dnsPolicy: ClusterFirstWithHostNet
      hostNetwork: true
      initContainers:
      - name: install-cni
        image: projects.registry.example.com/antrea/antrea-agent-ubuntu:v1.15.0
        command: [install_cni]
        resources:
          requests:
            cpu: 100m
        securityContext: {capabilities: {add: [SYS_MODULE]}}
        volumeMounts:
        - name: antrea-config
          mountPath: /etc/antrea/antrea-cni.conflist
          readOnly: true
          subPath: antrea-cni.conflist
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-node-critical
      serviceAccountName: antrea-agent
      tolerations:
      - {key: CriticalAddonsOnly, operator: Exists}
      - {effect: NoSchedule, operator: Exists}
      volumes:
      - name: antrea-config
        configMap:
          name: antrea-config
      - name: host-var-run-antrea
        hostPath:
          path: /var/run/antrea
          type: DirectoryOrCreate
      - name: host-var-run-netns
        hostPath:
          path: /var/run/netns
