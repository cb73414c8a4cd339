# A log shipper for control plane nodes, with numeric node affinity and an unsupported toleration operator (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: audit-log-shipper
spec:
  selector:
    matchLabels:
      app: audit-shipper
  template:
    metadata:
      labels:
        app: audit-shipper
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - {key: node-role.kubernetes.io/control-plane, operator: Exists}
              - {key: example.com/generation, operator: Gt, values: ["3"]}
              - {key: example.com/generation, operator: Lt, values: ["12"]}
      tolerations:
      - {key: example.com/load, operator: Gt, value: "5", effect: NoSchedule}
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      containers:
      - name: ship
        image: registry.example.com/logs/ship:2
        volumeMounts:
        - mountPath: /audit
          name: audit
          readOnly: true
      volumes:
      - hostPath:
          path: /var/log/kubernetes/audit
        name: audit
