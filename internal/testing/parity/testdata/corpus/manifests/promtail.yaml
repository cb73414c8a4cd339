# A log shipper with only a readiness probe and a read-only root file system.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: promtail
spec:
  selector: {matchLabels: {app.kubernetes.io/name: promtail, app.kubernetes.io/instance: loki}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: promtail
        app.kubernetes.io/instance: loki
    spec:
      serviceAccountName: promtail
      enableServiceLinks: true
      automountServiceAccountToken: true
      securityContext: {runAsGroup: 0, runAsUser: 0}
      containers:
      - name: promtail
        image: "docker.io/grafana/promtail:2.9.3"
        args: ["-config.file=/etc/promtail/promtail.yaml"]
        volumeMounts:
        - {name: config, mountPath: /etc/promtail}
        - {name: run, mountPath: /run/promtail}
        - name: pods
          mountPath: /var/log/pods
          readOnly: true
        env:
        - {name: HOSTNAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        ports:
        - {name: http-metrics, containerPort: 3101, protocol: TCP}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          readOnlyRootFilesystem: true
        readinessProbe:
          failureThreshold: 5
          httpGet: {path: '/ready', port: http-metrics}
          initialDelaySeconds: 10
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 1
      tolerations:
      - {effect: NoSchedule, key: node-role.kubernetes.io/master, operator: Exists}
      volumes:
      - {name: config, secret: {secretName: promtail}}
      - name: run
        hostPath: {path: /run/promtail}
      - name: pods
        hostPath: {path: /var/log/pods}
  updateStrategy: {}
  revisionHistoryLimit: 3
