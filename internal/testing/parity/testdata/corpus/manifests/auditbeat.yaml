# A file auditing agent with hostPID and a decimal file mode.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: auditbeat
  labels:
    k8s-app: auditbeat
spec:
  selector:
    matchLabels:
      k8s-app: auditbeat
  template:
    metadata:
      labels:
        k8s-app: auditbeat
    spec:
      hostPID: true
      containers:
      - name: auditbeat
        image: docker.elastic.co/beats/auditbeat:8.12.1
        args: [-c, /etc/auditbeat.yml]
        securityContext: {runAsUser: 0, capabilities: {add: [AUDIT_READ, AUDIT_WRITE, AUDIT_CONTROL]}}
        volumeMounts:
        - name: config
          mountPath: /etc/auditbeat.yml
          readOnly: true
          subPath: auditbeat.yml
        - name: bin
          mountPath: /hostfs/bin
          readOnly: true
        - name: etc
          mountPath: /hostfs/etc
          readOnly: true
      volumes:
      - {name: config, configMap: {defaultMode: 384, name: auditbeat-config}}
      - name: bin
        hostPath:
          path: /bin
      - name: etc
        hostPath:
          path: /etc
