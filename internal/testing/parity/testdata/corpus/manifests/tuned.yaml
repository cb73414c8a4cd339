# A profile daemon of a distribution: dbus, long names, a deep tree of mounts.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: tuned
spec:
  selector: {matchLabels: {openshift-app: tuned}}
  template:
    metadata:
      annotations:
        target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
      labels:
        openshift-app: tuned
    spec:
      priorityClassName: system-node-critical
      hostNetwork: true
      hostPID: true
      terminationGracePeriodSeconds: 30
      containers:
      - name: tuned
        image: registry.example.com/node/tuned:4.15
        command: ["/usr/bin/cluster-node-tuning-operator", "ocp-tuned"]
        args: ["-v=0"]
        env:
        - {name: WATCH_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: OCP_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: RELEASE_VERSION, value: "4.15.0"}
        resources:
          requests: {cpu: 10m, memory: 50Mi}
        securityContext: {privileged: true}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: etc
          mountPath: /etc/sysctl.d
          readOnly: true
          subPath: sysctl.d
          mountPropagation: HostToContainer
        - name: dbus
          mountPath: /var/run/dbus
          mountPropagation: HostToContainer
        - name: root
          mountPath: /host
          mountPropagation: HostToContainer
      volumes:
      - name: etc
        hostPath: {path: /etc, type: Directory}
      - name: dbus
        hostPath: {path: /var/run/dbus, type: Directory}
      - name: root
        hostPath: {path: /, type: Directory}
