# A kernel log watcher with a log device and ConfigMap items with paths.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: node-problem-detector
spec:
  selector:
    matchLabels:
      app: node-problem-detector
  template:
    metadata:
      labels:
        app: node-problem-detector
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/os
                operator: In
                values: [linux]
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 1
            preference:
              matchFields: [{key: metadata.name, operator: NotIn, values: [node-0]}]
      containers:
      - name: node-problem-detector
        command: [/node-problem-detector, --logtostderr, "--config.system-log-monitor=/config/kernel-monitor.json,/config/docker-monitor.json"]
        image: registry.k8s.io/node-problem-detector/node-problem-detector:v0.8.15
        resources:
          limits:
            cpu: 10m
            memory: 80Mi
          requests:
            cpu: 10m
            memory: 80Mi
        imagePullPolicy: Always
        securityContext: {privileged: true}
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        volumeMounts:
        - mountPath: /var/log
          name: log
          readOnly: true
        - mountPath: /dev/kmsg
          name: kmsg
          readOnly: true
        - mountPath: /etc/localtime
          name: localtime
          readOnly: true
        - mountPath: /config
          name: config
          readOnly: true
      serviceAccountName: node-problem-detector
      volumes:
      - hostPath:
          path: /var/log/
        name: log
      - hostPath:
          path: /dev/kmsg
        name: kmsg
      - hostPath:
          path: /etc/localtime
          type: FileOrCreate
        name: localtime
      - name: config
        configMap:
          name: node-problem-detector-config
          items:
          - {key: kernel-monitor.json, path: kernel-monitor.json}
          - {key: docker-monitor.json, path: docker-monitor.json}
      tolerations: [{effect: NoSchedule, operator: Exists}, {effect: NoExecute, operator: Exists}]
