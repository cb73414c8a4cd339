# A commercial log collector with image pull secrets and a Secret with per-key modes.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: splunk-connect
  labels:
    app: splunk-kubernetes-logging
    release: splunk
spec:
  selector:
    matchLabels:
      app: splunk-kubernetes-logging
      release: splunk
  template:
    metadata:
      labels:
        app: splunk-kubernetes-logging
        release: splunk
      annotations:
        prometheus.io/scrape: "true"
    spec:
      imagePullSecrets: [{name: artifacts}, {name: artifacts-eu}]
      tolerations: [{key: node-role.kubernetes.io/master, effect: NoSchedule}]
      nodeSelector: {beta.kubernetes.io/os: linux}
      containers:
      - name: splunk-fluentd-k8s-logs
        image: docker.io/splunk/fluentd-hec:1.3.3
        securityContext: {privileged: false}
        env:
        - name: K8S_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: MY_NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: SPLUNK_HEC_TOKEN
          valueFrom: {secretKeyRef: {name: splunk-kubernetes-logging, key: splunk_hec_token, optional: false}}
        ports: [{name: metrics, containerPort: 24231, protocol: TCP}]
        livenessProbe:
          httpGet: {path: /api/plugins.json, port: 24220}
          initialDelaySeconds: 60
          periodSeconds: 60
        resources:
          requests:
            cpu: 100m
            memory: 200Mi
        volumeMounts:
        - name: secrets
          mountPath: /fluentd/etc/splunk
          readOnly: true
      volumes:
      - name: secrets
        secret:
          secretName: splunk-kubernetes-logging
          items:
          - {key: hec_ca_file, path: hec_ca_file, mode: 0400}
          - {key: splunk_hec_token, path: token, mode: 0o400}
