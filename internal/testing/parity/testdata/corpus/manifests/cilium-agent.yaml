# An eBPF network agent: AppArmor annotations, many capabilities, startup probe.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: cilium-agent
spec:
  selector: {matchLabels: {k8s-app: cilium}}
  template:
    metadata:
      annotations:
        container.apparmor.security.beta.kubernetes.io/cilium-agent: unconfined
        container.apparmor.security.beta.kubernetes.io/clean-cilium-state: unconfined
        container.apparmor.security.beta.kubernetes.io/mount-cgroup: unconfined
      labels:
        k8s-app: cilium
        app.kubernetes.io/name: cilium-agent
        app.kubernetes.io/part-of: cilium
    spec:
      containers:
      - name: cilium-agent
        image: "quay.io/cilium/cilium:v1.15.1@sha256:351d6685dc6f6ffbcd5451043167cfa8842c6decf80d8c8e426a417c73fb56d4"
        imagePullPolicy: IfNotPresent
        command: [cilium-agent]
        args: [--config-dir=/tmp/cilium/config-map]
        startupProbe:
          httpGet:
            host: "127.0.0.1"
            path: /healthz
            port: 9879
            scheme: HTTP
            httpHeaders:
            - name: "brief"
              value: "true"
          failureThreshold: 105
          periodSeconds: 2
          successThreshold: 1
          initialDelaySeconds: 5
        livenessProbe:
          httpGet:
            host: "127.0.0.1"
            path: /healthz
            port: 9879
            scheme: HTTP
            httpHeaders:
            - name: "brief"
              value: "true"
          periodSeconds: 30
          successThreshold: 1
          failureThreshold: 10
          timeoutSeconds: 5
        env:
        - {name: K8S_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: CILIUM_K8S_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: CILIUM_CLUSTERMESH_CONFIG, value: /var/lib/cilium/clustermesh/}
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
              divisor: '1'
        lifecycle:
          postStart:
            exec:
              command:
              - "bash"
              - "-c"
              - |
                set -eu
                # No chain of the plugin that was here before may be left.
                for chain in $(iptables -t nat -S | awk '$1 == "-N" && $2 ~ /^OLDCNI/ { print $2 }'); do
                    iptables -t nat -F "$chain"
                done
          preStop:
            exec:
              command: [/cni-uninstall.sh]
        securityContext:
          seLinuxOptions:
            level: 's0'
            type: 'spc_t'
          capabilities:
            add: [CHOWN, KILL, NET_ADMIN, NET_RAW, IPC_LOCK, SYS_MODULE, SYS_ADMIN, SYS_RESOURCE, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
            drop:
            - ALL
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: bpf-maps
          mountPath: /sys/fs/bpf
          mountPropagation: HostToContainer
        - {name: cilium-run, mountPath: /var/run/cilium}
        - name: clustermesh-secrets
          mountPath: /var/lib/cilium/clustermesh
          readOnly: true
      initContainers:
      - name: mount-cgroup
        image: quay.io/cilium/cilium:v1.15.1
        env:
        - {name: CGROUP_ROOT, value: /run/cilium/cgroupv2}
        - {name: BIN_PATH, value: /opt/cni/bin}
        command:
        - sh
        - -ec
        - |
          install -m 0755 /usr/bin/mount-helper /hostbin/
          nsenter -t 1 --cgroup --mount -- "${BIN_PATH}/mount-helper" "$CGROUP_ROOT"
        volumeMounts:
        - {name: hostproc, mountPath: /hostproc}
        - {name: cni-path, mountPath: /hostbin}
        securityContext: {capabilities: {add: [SYS_ADMIN, SYS_CHROOT, SYS_PTRACE], drop: [ALL]}}
      - name: clean-cilium-state
        image: quay.io/cilium/cilium:v1.15.1
        command: [/init-container.sh]
        env:
        - name: CILIUM_ALL_STATE
          valueFrom:
            configMapKeyRef:
              name: cilium-config
              key: clean-cilium-state
              optional: true
        resources:
          requests: {cpu: 100m, memory: 100Mi}
        volumeMounts:
        - {name: bpf-maps, mountPath: /sys/fs/bpf}
      restartPolicy: Always
      priorityClassName: system-node-critical
      serviceAccount: "cilium"
      serviceAccountName: "cilium"
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 1
      hostNetwork: true
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                k8s-app: cilium
            topologyKey: kubernetes.io/hostname
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
      - operator: Exists
      volumes:
      - name: cilium-run
        hostPath: {path: /var/run/cilium, type: DirectoryOrCreate}
      - name: bpf-maps
        hostPath: {path: /sys/fs/bpf, type: DirectoryOrCreate}
      - name: hostproc
        hostPath: {path: /proc, type: Directory}
      - name: cni-path
        hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
      - name: clustermesh-secrets
        projected:
          # octal
          defaultMode: 0400
          sources:
          - secret:
              name: cilium-clustermesh
              optional: true
          - secret:
              name: clustermesh-apiserver-remote-cert
              optional: true
              items:
              - key: tls.key
                path: common-etcd-client.key
              - key: tls.crt
                path: common-etcd-client.crt
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 2
    type: RollingUpdate
