# A disk discoverer: label selector with expressions, ROOK settings from fields.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: rook-discover
spec:
  template:
    metadata:
      labels:
        app: rook-discover
    spec:
      containers:
      - name: rook-discover
        image: rook/ceph:v1.13.5
        args: [discover, --discover-interval, 60m, --use-ceph-volume]
        env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        securityContext: {privileged: true}
        volumeMounts: [{mountPath: /dev, name: dev}, {mountPath: /sys, name: sys, readOnly: true}]
      tolerations: []
      nodeName: ""
      volumes: [{name: dev, hostPath: {path: /dev}}, {name: sys, hostPath: {path: /sys}}]
  selector:
    matchExpressions:
    - {key: app, operator: In, values: [rook-discover]}
    - {key: ignore, operator: DoesNotExist}
