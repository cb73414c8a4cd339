# A system call watcher: driver loader, a socket volume, probes on a health port.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: falco
  labels:
    app.kubernetes.io/name: falco
    app.kubernetes.io/instance: falco
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: falco
      app.kubernetes.io/instance: falco
  template:
    metadata:
      labels:
        app.kubernetes.io/name: falco
        app.kubernetes.io/instance: falco
      annotations:
        checksum/certs: 01ba4719c80b6fe911b091a7c05124b64eeece964e09c058ef8f9805daca546b
    spec:
      tolerations: [{effect: NoSchedule, key: node-role.kubernetes.io/master}, {effect: NoSchedule, key: node-role.kubernetes.io/control-plane}]
      containers:
      - name: falco
        image: docker.io/falcosecurity/falco-no-driver:0.37.1
        args: [/usr/bin/falco, --cri, /run/containerd/containerd.sock, -pk]
        env:
        - name: FALCO_HOSTNAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: HOST_ROOT
          value: "/host"
        tty: false
        livenessProbe: {initialDelaySeconds: 60, timeoutSeconds: 5, periodSeconds: 15, httpGet: {path: /healthz, port: 8765}}
        resources:
          limits:
            cpu: 1000m
            memory: 1024Mi
          requests:
            cpu: 100m
            memory: 512Mi
        securityContext: {privileged: true}
        volumeMounts: [{mountPath: /root/.falco, name: root-falco-fs}, {mountPath: /host/proc, name: proc-fs}, {mountPath: /etc/falco, name: rulesfiles-install-dir}]
      initContainers:
      - {name: falco-driver-loader, image: "docker.io/falcosecurity/falco-driver-loader:0.37.1", args: [auto], securityContext: {privileged: true}, volumeMounts: [{mountPath: /root/.falco, name: root-falco-fs}, {mountPath: /host/proc, name: proc-fs, readOnly: true}]}
      - name: falcoctl-artifact-follow
        image: docker.io/falcosecurity/falcoctl:0.7.2
        restartPolicy: Always
        args: [artifact, follow, --log-format=json]
        volumeMounts: [{mountPath: /rulesfiles, name: rulesfiles-install-dir}]
      volumes: [{name: rulesfiles-install-dir, emptyDir: {}}, {name: root-falco-fs, emptyDir: {}}, {name: proc-fs, hostPath: {path: /proc}}]
