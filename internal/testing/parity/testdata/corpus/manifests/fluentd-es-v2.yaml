# A log shipper from an old add-on, with a seccomp annotation, the critical-pod annotation and a ConfigMap volume.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluentd-es-v2
  labels: {k8s-app: fluentd-es, kubernetes.io/cluster-service: "true", addonmanager.kubernetes.io/mode: Reconcile}
spec:
  selector:
    matchLabels:
      k8s-app: fluentd-es
      version: v2.2.1
  template:
    metadata:
      labels:
        k8s-app: fluentd-es
        version: v2.2.1
        kubernetes.io/cluster-service: "true"
      annotations:
        scheduler.alpha.kubernetes.io/critical-pod: ''
        seccomp.security.alpha.kubernetes.io/pod: 'docker/default'
    spec:
      priorityClassName: system-node-critical
      serviceAccountName: fluentd-es
      containers:
      - name: fluentd-es
        image: k8s.gcr.io/fluentd-elasticsearch:v2.2.0
        env: [{name: FLUENTD_ARGS, value: --no-supervisor -q}]
        resources:
          limits:
            memory: 500Mi
          requests:
            cpu: 100m
            memory: 200Mi
        volumeMounts:
        - name: varlog
          mountPath: /var/log
        - name: config-volume
          mountPath: /etc/fluent/config.d
      nodeSelector:
        beta.kubernetes.io/fluentd-ds-ready: "true"
      terminationGracePeriodSeconds: 30
      volumes:
      - name: varlog
        hostPath:
          path: /var/log
      - name: config-volume
        configMap: {name: fluentd-es-config-v0.1.5}
