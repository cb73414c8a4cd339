# A load balancer speaker with a Secret in env, named ports and many labels.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: metallb-speaker
  labels:
    app: metallb
    component: speaker
spec:
  selector:
    matchLabels:
      app: metallb
      component: speaker
  template:
    metadata:
      labels:
        app: metallb
        component: speaker
      annotations:
        prometheus.io/port: '7472'
        prometheus.io/scrape: 'true'
    spec:
      containers:
      - args: [--port=7472, --log-level=info]
        name: speaker
        image: quay.io/metallb/speaker:v0.14.3
        env:
        - name: METALLB_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: METALLB_HOST
          valueFrom:
            fieldRef:
              fieldPath: status.hostIP
        - name: METALLB_ML_BIND_ADDR
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: METALLB_ML_LABELS
          value: "app=metallb,component=speaker"
        - name: METALLB_ML_SECRET_KEY_PATH
          value: "/etc/ml_secret_key"
        livenessProbe:
          httpGet:
            path: /metrics
            port: monitoring
          initialDelaySeconds: 10
        ports:
        - name: monitoring
          containerPort: 7472
        - name: memberlist-tcp
          containerPort: 7946
        - name: memberlist-udp
          containerPort: 7946
          protocol: UDP
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            add: [NET_RAW]
            drop: [ALL]
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: memberlist
          mountPath: /etc/ml_secret_key
      hostNetwork: true
      nodeSelector: {kubernetes.io/os: linux}
      serviceAccountName: speaker
      terminationGracePeriodSeconds: 2
      tolerations:
      - {effect: NoSchedule, key: node-role.kubernetes.io/master, operator: Exists}
      - {effect: NoSchedule, key: node-role.kubernetes.io/control-plane, operator: Exists}
      volumes:
      - name: memberlist
        secret:
          secretName: memberlist
          defaultMode: 420
