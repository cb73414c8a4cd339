# A disk manager: settings twice, ConfigMap at a sub path, probe by pgrep.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: openebs-ndm
spec:
  selector:
    matchLabels:
      openebs.io/component-name: ndm
      name: openebs-ndm
  template:
    metadata:
      labels:
        openebs.io/component-name: ndm
        name: openebs-ndm
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      serviceAccountName: openebs-maya-operator
      hostNetwork: true
      containers:
      - name: node-disk-manager
        image: openebs/node-disk-manager:2.1.0
        args: ["-v=4", '--feature-gates="GPTBasedUUID"']
        imagePullPolicy: IfNotPresent
        securityContext: {privileged: true}
        volumeMounts:
        - {name: config, mountPath: /host/node-disk-manager.config, subPath: node-disk-manager.config, readOnly: true}
        - mountPath: /run/udev
          name: udev
        - mountPath: /host/proc
          name: procmount
          readOnly: true
        - mountPath: /dev
          name: devmount
        - mountPath: /var/openebs/ndm
          name: basepath
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: SPARSE_FILE_DIR
          value: /var/openebs/sparse
        - name: SPARSE_FILE_SIZE
          value: '10737418240'
        - name: SPARSE_FILE_COUNT
          value: '0'
        livenessProbe: {exec: {command: [pgrep, ndm]}, initialDelaySeconds: 30, periodSeconds: 60}
      volumes:
      - {name: config, configMap: {name: openebs-ndm-config}}
      - hostPath:
          path: /run/udev
          type: Directory
        name: udev
      - hostPath:
          path: /proc
          type: Directory
        name: procmount
      - hostPath:
          path: /dev
        name: devmount
      - hostPath:
          path: /var/openebs/ndm
          type: DirectoryOrCreate
        name: basepath
