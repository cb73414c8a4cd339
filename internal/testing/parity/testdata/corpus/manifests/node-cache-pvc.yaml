# A cache with a PersistentVolumeClaim and an ephemeral volume.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: node-cache-pvc
  labels:
    app: node-cache
spec:
  selector:
    matchLabels:
      app: node-cache
  template:
    metadata:
      labels:
        app: node-cache
    spec:
      containers:
      - name: cache
        image: registry.example.com/cache/node-cache:0.4
        volumeMounts: [{name: shared, mountPath: /shared, readOnly: true}, {name: scratch, mountPath: /scratch, subPathExpr: $(NODE)/cache}]
        volumeDevices: [{name: block, devicePath: /dev/xvda}]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
      volumes:
      - {name: shared, persistentVolumeClaim: {claimName: models, readOnly: true}}
      - {name: block, persistentVolumeClaim: {claimName: raw-disk}}
      - name: scratch
        ephemeral:
          volumeClaimTemplate:
            metadata: {labels: {type: scratch}, annotations: {example.com/billing: storage}}
            spec:
              accessModes: [ReadWriteOnce]
              storageClassName: fast
              volumeMode: Filesystem
              resources: {requests: {storage: 1Ti}}
              dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: warm}
              dataSourceRef: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: warm}
              selector: {matchLabels: {release: stable}}
              volumeAttributesClassName: gold
