# A mesh overlay with a network policy controller beside it, security by annotation.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weave-net
  labels:
    name: weave-net
spec:
  selector:
    matchLabels:
      name: weave-net
  minReadySeconds: 5
  updateStrategy: {type: RollingUpdate}
  template:
    metadata:
      labels:
        name: weave-net
      annotations:
        scheduler.alpha.kubernetes.io/critical-pod: ''
        seccomp.security.alpha.kubernetes.io/pod: unconfined
    spec:
      initContainers:
      - name: weave-init
        image: 'weaveworks/weave-kube:2.8.1'
        command: [/home/weave/init.sh]
        securityContext: {privileged: true}
        volumeMounts:
        - name: cni-bin
          mountPath: /host/opt
        - name: cni-conf
          mountPath: /host/etc
      containers:
      - name: weave
        command: [/home/weave/launch.sh]
        image: 'weaveworks/weave-kube:2.8.1'
        env:
        - name: INIT_CONTAINER
          value: "true"
        - name: HOSTNAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        readinessProbe:
          httpGet:
            path: /status
            port: 6784
            host: 127.0.0.1
        resources:
          requests: {cpu: 50m, memory: 100Mi}
        securityContext:
          privileged: true
        volumeMounts:
        - name: weavedb
          mountPath: /weavedb
        - name: dbus
          mountPath: /host/var/lib/dbus
          readOnly: true
        - name: xtables-lock
          mountPath: /run/xtables.lock
      - name: weave-npc
        image: 'weaveworks/weave-npc:2.8.1'
        env: [{name: HOSTNAME, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: spec.nodeName}}}]
        resources: {requests: {cpu: 50m, memory: 100Mi}}
        securityContext: {privileged: true}
        volumeMounts: [{name: xtables-lock, mountPath: /run/xtables.lock}]
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      hostPID: false
      restartPolicy: Always
      securityContext:
        seLinuxOptions: {}
      serviceAccountName: weave-net
      tolerations: [{effect: NoSchedule, operator: Exists}, {effect: NoExecute, operator: Exists}]
      volumes:
      - name: weavedb
        hostPath:
          path: /var/lib/weave
      - name: cni-bin
        hostPath:
          path: /opt
      - name: cni-conf
        hostPath:
          path: /etc
      - name: dbus
        hostPath:
          path: /var/lib/dbus
      - name: xtables-lock
        hostPath:
          path: /run/xtables.lock
          type: FileOrCreate
