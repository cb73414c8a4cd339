# A DaemonSet as large as that of a typical network plugin. The benchmarks replace its name and the tag of its image.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: node-agent
  labels:
    app.kubernetes.io/name: node-agent
    app.kubernetes.io/component: networking
    app.kubernetes.io/part-of: mesh
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: 3.4.1
    helm.sh/chart: mesh-3.4.1
  annotations:
    meta.helm.sh/release-name: mesh
    meta.helm.sh/release-namespace: mesh-system
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: node-agent}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: node-agent
        app.kubernetes.io/component: networking
        app.kubernetes.io/part-of: mesh
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9962"
        checksum/config: 6f1d3c0a9b7e45d28c5f0e1a2b3c4d5e6f708192a3b4c5d6e7f8091a2b3c4d5e
    spec:
      serviceAccountName: node-agent
      priorityClassName: system-node-critical
      hostNetwork: true
      terminationGracePeriodSeconds: 5
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - {operator: Exists, effect: NoSchedule}
      - {operator: Exists, effect: NoExecute}
      - {key: CriticalAddonsOnly, operator: Exists}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - {key: mesh.example/disabled, operator: NotIn, values: ["true"]}
      initContainers:
      - name: render-config
        image: registry.example/mesh/agent:3.4.1
        command: [agent, render-config, --output=/run/config]
        env:
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: rendered, mountPath: /run/config}
      - name: mount-cgroups
        image: registry.example/mesh/agent:3.4.1
        command: [sh, -ec, 'mountpoint -q "$CGROUP_ROOT" || mount -t cgroup2 none "$CGROUP_ROOT"']
        env:
        - {name: CGROUP_ROOT, value: /run/mesh/cgroups}
        - {name: HOST_PROC, value: /host/proc}
        securityContext:
          capabilities: {add: [SYS_ADMIN, SYS_CHROOT], drop: [ALL]}
        volumeMounts:
        - {name: host-proc, mountPath: /host/proc}
        - {name: cgroups, mountPath: /run/mesh/cgroups, mountPropagation: HostToContainer}
      - name: set-sysctls
        image: registry.example/mesh/agent:3.4.1
        command: [agent, set-sysctls, --proc=/host/proc]
        securityContext: {privileged: true}
        volumeMounts:
        - {name: host-proc, mountPath: /host/proc}
      - name: clean-state
        image: registry.example/mesh/agent:3.4.1
        command: [agent, clean-state]
        env:
        - name: CLEAN_STATE
          valueFrom: {configMapKeyRef: {name: mesh-config, key: clean-state, optional: true}}
        - name: CLEAN_MAPS
          valueFrom: {configMapKeyRef: {name: mesh-config, key: clean-maps, optional: true}}
        securityContext:
          capabilities: {add: [NET_ADMIN, SYS_ADMIN], drop: [ALL]}
        volumeMounts:
        - {name: maps, mountPath: /sys/fs/bpf}
        - {name: state, mountPath: /run/mesh}
      - name: install-plugin
        image: registry.example/mesh/plugin:3.4.1
        command: [/install.sh]
        resources:
          requests: {cpu: 100m, memory: 10Mi}
        securityContext:
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: plugins, mountPath: /host/opt/cni/bin}
      containers:
      - name: agent
        image: registry.example/mesh/agent:3.4.1
        command: [agent]
        args: [--config-dir=/run/config, --metrics-address=:9962, --health-address=127.0.0.1:9879]
        env:
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: HOST_IP
          valueFrom: {fieldRef: {fieldPath: status.hostIP}}
        - name: GOMEMLIMIT
          valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}
        - name: CLUSTER_NAME
          valueFrom: {configMapKeyRef: {name: mesh-config, key: cluster-name}}
        - name: TUNNEL_MTU
          valueFrom: {configMapKeyRef: {name: mesh-config, key: mtu, optional: true}}
        - name: PEER_TOKEN
          valueFrom: {secretKeyRef: {name: mesh-peers, key: token}}
        - {name: DATASTORE, value: kubernetes}
        - {name: POD_CIDR, value: 10.244.0.0/16}
        - {name: TUNNEL_MODE, value: vxlan}
        - {name: ENABLE_IPV6, value: "false"}
        - {name: ENABLE_POLICY, value: "true"}
        - {name: LOG_LEVEL, value: info}
        - {name: LOG_FORMAT, value: json}
        - {name: PEER_CONFIG, value: /var/lib/mesh/peers}
        ports:
        - {name: metrics, containerPort: 9962, hostPort: 9962, protocol: TCP}
        - {name: peers, containerPort: 4244, hostPort: 4244, protocol: TCP}
        resources:
          requests: {cpu: 250m, memory: 256Mi}
          limits: {memory: 1Gi}
        startupProbe:
          httpGet: {host: 127.0.0.1, path: /healthz, port: 9879}
          failureThreshold: 100
          periodSeconds: 2
        livenessProbe:
          httpGet:
            host: 127.0.0.1
            path: /healthz
            port: 9879
            httpHeaders: [{name: brief, value: "true"}]
          failureThreshold: 10
          periodSeconds: 30
          timeoutSeconds: 5
        readinessProbe:
          exec: {command: [agent, status, --brief]}
          periodSeconds: 10
          timeoutSeconds: 5
        lifecycle:
          preStop: {exec: {command: [agent, drain]}}
        securityContext:
          capabilities: {add: [NET_ADMIN, NET_RAW, SYS_ADMIN, SYS_RESOURCE, IPC_LOCK], drop: [ALL]}
          seLinuxOptions: {level: s0, type: spc_t}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: rendered, mountPath: /run/config}
        - {name: state, mountPath: /run/mesh}
        - {name: maps, mountPath: /sys/fs/bpf, mountPropagation: HostToContainer}
        - {name: network-config, mountPath: /host/etc/cni/net.d}
        - {name: modules, mountPath: /lib/modules, readOnly: true}
        - {name: iptables-lock, mountPath: /run/xtables.lock}
        - {name: logs, mountPath: /var/log/mesh}
        - {name: peers, mountPath: /var/lib/mesh/peers, readOnly: true}
        - {name: tls, mountPath: /var/lib/mesh/tls, readOnly: true}
      volumes:
      - {name: rendered, emptyDir: {}}
      - {name: state, hostPath: {path: /run/mesh, type: DirectoryOrCreate}}
      - {name: maps, hostPath: {path: /sys/fs/bpf, type: DirectoryOrCreate}}
      - {name: host-proc, hostPath: {path: /proc, type: Directory}}
      - {name: cgroups, hostPath: {path: /run/mesh/cgroups, type: DirectoryOrCreate}}
      - {name: plugins, hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}}
      - {name: network-config, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
      - {name: modules, hostPath: {path: /lib/modules}}
      - {name: iptables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
      - {name: logs, hostPath: {path: /var/log/mesh, type: DirectoryOrCreate}}
      - name: peers
        secret: {secretName: mesh-peers, defaultMode: 256, optional: true}
      - name: tls
        projected:
          defaultMode: 256
          sources:
          - secret:
              name: mesh-tls
              optional: true
              items: [{key: tls.crt, path: server.crt}, {key: tls.key, path: server.key}]
          - configMap:
              name: mesh-ca
              optional: true
              items: [{key: ca.crt, path: client-ca.crt}]
