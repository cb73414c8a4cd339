# A container metrics exporter that includes a Kustomize patch.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: cadvisor
spec:
  selector: {matchLabels: {app: cadvisor, name: cadvisor}}
  template:
    metadata:
      annotations:
        seccomp.security.alpha.kubernetes.io/pod: 'docker/default'
      labels:
        app: cadvisor
        name: cadvisor
    spec:
      serviceAccountName: cadvisor
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      containers:
      - name: cadvisor
        image: gcr.io/cadvisor/cadvisor:v0.45.0
        resources:
          limits:
            cpu: 800m
            memory: 2000Mi
          requests: {cpu: 400m, memory: 400Mi}
        args: [--housekeeping_interval=10s, --max_housekeeping_interval=15s, --event_storage_event_limit=default=0, --disable_metrics=percpu,process,sched,tcp,udp, --docker_only]
        ports: [{name: http, containerPort: 8080, protocol: TCP}]
        volumeMounts:
        - name: rootfs
          mountPath: /rootfs
          readOnly: true
        - name: var-run
          mountPath: /var/run
          readOnly: true
        - name: disk
          mountPath: /dev/disk
          readOnly: true
      volumes:
      - name: rootfs
        hostPath: {path: /}
      - name: var-run
        hostPath: {path: /var/run}
      - name: disk
        hostPath: {path: /dev/disk}
