# A small log shipper from a Helm chart, with checksum annotations and probes on a named port.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluent-bit
  labels:
    helm.sh/chart: fluent-bit-0.43.0
    app.kubernetes.io/name: fluent-bit
    app.kubernetes.io/instance: logs
    app.kubernetes.io/version: "2.2.2"
    app.kubernetes.io/managed-by: Helm
spec:
  selector: {matchLabels: {app.kubernetes.io/name: fluent-bit, app.kubernetes.io/instance: logs}}
  template:
    metadata:
      annotations:
        checksum/config: 9f2d4a3c5a0ad8b9ae36f4a5d7b4c4e71c1b4b0c80b6a0d5b0a2c1e6f1f7a913
        checksum/luascripts: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
      labels:
        app.kubernetes.io/name: fluent-bit
        app.kubernetes.io/instance: logs
    spec:
      serviceAccountName: fluent-bit
      hostNetwork: false
      dnsPolicy: ClusterFirst
      containers:
      - name: fluent-bit
        image: "cr.fluentbit.io/fluent/fluent-bit:2.2.2"
        imagePullPolicy: Always
        command:
        - /fluent-bit/bin/fluent-bit
        args:
        - --workdir=/fluent-bit/etc
        - --config=/fluent-bit/etc/conf/fluent-bit.conf
        ports:
        - name: http
          containerPort: 2020
          protocol: TCP
        livenessProbe:
          httpGet:
            path: /
            port: http
        readinessProbe:
          httpGet:
            path: /api/v1/health
            port: http
        volumeMounts:
        - name: config
          mountPath: /fluent-bit/etc/conf
        - {name: varlog, mountPath: /var/log}
        - name: etcmachineid
          mountPath: /etc/machine-id
          readOnly: true
      volumes:
      - name: config
        configMap: {name: logs-fluent-bit}
      - name: varlog
        hostPath: {path: /var/log}
      - name: etcmachineid
        hostPath: {path: /etc/machine-id, type: File}
