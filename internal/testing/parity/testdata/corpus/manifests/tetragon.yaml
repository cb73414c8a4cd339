# An eBPF security observer: export by stdout of a second container, grpc probe over exec.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: tetragon
spec:
  selector: {matchLabels: {app.kubernetes.io/name: tetragon}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tetragon
    spec:
      serviceAccountName: tetragon
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 1
      containers:
      - {name: export-stdout, image: "quay.io/cilium/hubble-export-stdout:v1.0.4", imagePullPolicy: IfNotPresent, env: [], securityContext: {}, resources: {}, command: [hubble-export-stdout], args: [/var/run/cilium/tetragon/tetragon.log], volumeMounts: [{name: export-logs, mountPath: /var/run/cilium/tetragon}]}
      - name: tetragon
        securityContext: {privileged: true}
        image: "quay.io/cilium/tetragon:v1.0.2"
        terminationMessagePolicy: FallbackToLogsOnError
        terminationMessagePath: /dev/stdout
        args: [--config-dir=/etc/tetragon/tetragon.conf.d/]
        livenessProbe: {timeoutSeconds: 60, exec: {command: [tetra, status, --server-address, "localhost:54321", --retries, "5"]}}
        volumeMounts: [{mountPath: /etc/tetragon/tetragon.conf.d/, name: tetragon-config, readOnly: true}, {mountPath: /sys/fs/bpf, mountPropagation: Bidirectional, name: bpf-maps}, {mountPath: /var/run/cilium/tetragon, name: export-logs}]
      volumes:
      - {name: export-logs, hostPath: {path: /var/run/cilium/tetragon, type: DirectoryOrCreate}}
      - {name: tetragon-config, configMap: {name: tetragon-config}}
      - {name: bpf-maps, hostPath: {path: /sys/fs/bpf, type: DirectoryOrCreate}}
