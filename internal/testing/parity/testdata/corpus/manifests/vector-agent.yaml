# A shipper written in Rust: env beside envFrom, a port without a name.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: vector-agent
  labels:
    app.kubernetes.io/name: vector
    app.kubernetes.io/component: Agent
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: vector
      app.kubernetes.io/component: Agent
  minReadySeconds: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: vector
        app.kubernetes.io/component: Agent
    spec:
      dnsPolicy: ClusterFirst
      containers:
      - name: vector
        image: timberio/vector:0.36.0-distroless-libc
        args: [--config-dir, /etc/vector/]
        envFrom:
        - prefix: SINK_
          secretRef: {name: vector-sinks}
        - configMapRef: {name: vector-extra, optional: true}
        env:
        - name: VECTOR_LOG
          value: "info"
        - name: VECTOR_SELF_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: VECTOR_SELF_POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: PROCFS_ROOT
          value: "/host/proc"
        ports: [{containerPort: 9090, name: prom-exporter, protocol: TCP}, {containerPort: 8686}]
        volumeMounts:
        - name: data
          mountPath: /vector-data-dir
        - name: config
          mountPath: /etc/vector/
          readOnly: true
        - name: var-log
          mountPath: /var/log/
          readOnly: true
      terminationGracePeriodSeconds: 60
      volumes:
      - {name: config, projected: {sources: [{configMap: {name: vector}}, {secret: {name: vector-tls, items: [{key: ca.crt, path: tls/ca.crt}]}}]}}
      - name: data
        hostPath:
          path: /var/lib/vector
      - name: var-log
        hostPath:
          path: /var/log/
