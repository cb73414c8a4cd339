# A cloud log shipper that takes every setting from one ConfigMap.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluent-bit-cloudwatch
spec:
  selector: {matchLabels: {k8s-app: fluent-bit}}
  template:
    metadata:
      labels:
        k8s-app: fluent-bit
        version: v1
        kubernetes.io/cluster-service: "true"
    spec:
      terminationGracePeriodSeconds: 10
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      serviceAccountName: fluent-bit
      containers:
      - name: fluent-bit
        image: public.ecr.aws/aws-observability/aws-for-fluent-bit:stable
        imagePullPolicy: Always
        env:
        - name: AWS_REGION
          valueFrom: {configMapKeyRef: {name: fluent-bit-cluster-info, key: logs.region}}
        - name: CLUSTER_NAME
          valueFrom: {configMapKeyRef: {name: fluent-bit-cluster-info, key: cluster.name}}
        - name: READ_FROM_HEAD
          valueFrom: {configMapKeyRef: {name: fluent-bit-cluster-info, key: read.head}}
        - {name: HOST_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: HOSTNAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: CI_VERSION, value: k8s/1.3.20}
        resources:
          limits:
            memory: 200Mi
          requests: {cpu: 500m, memory: 100Mi}
        volumeMounts:
        - {name: fluentbitstate, mountPath: /var/fluent-bit/state}
        - name: varlog
          mountPath: /var/log
          readOnly: true
        - name: runlogjournal
          mountPath: /run/log/journal
          readOnly: true
        - name: dmesg
          mountPath: /var/log/dmesg
          readOnly: true
      volumes:
      - name: fluentbitstate
        hostPath: {path: /var/fluent-bit/state}
      - name: varlog
        hostPath: {path: /var/log}
      - name: runlogjournal
        hostPath: {path: /run/log/journal}
      - name: dmesg
        hostPath: {path: /var/log/dmesg}
      nodeSelector: {kubernetes.io/os: linux}
