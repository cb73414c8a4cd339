# A meta plugin that only writes a configuration, limits as small numbers.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-multus-ds
spec:
  selector: {matchLabels: {app: multus}}
  template:
    metadata:
      labels:
        app: multus
        tier: node
    spec:
      hostNetwork: true
      hostPID: true
      tolerations:
      - operator: Exists
      serviceAccountName: multus
      containers:
      - name: kube-multus
        image: ghcr.io/k8snetworkplumbingwg/multus-cni:snapshot-thick
        command: ["/usr/src/multus-cni/bin/multus-daemon"]
        resources:
          limits:
            cpu: 0.1
            memory: 52428800
          requests: {cpu: 100m, memory: 50Mi}
        securityContext: {privileged: true}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: cni, mountPath: /host/etc/cni/net.d}
        - name: hostroot
          mountPath: /hostroot
          mountPropagation: HostToContainer
        - name: kubelet-pods
          mountPath: /var/lib/kubelet
          mountPropagation: HostToContainer
        env:
        - {name: MULTUS_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      initContainers:
      - name: install-multus-binary
        image: ghcr.io/k8snetworkplumbingwg/multus-cni:snapshot-thick
        command: ["/usr/src/multus-cni/bin/install_multus"]
        args: ["-d", "/host/opt/cni/bin", "-t", "thick"]
        resources:
          requests:
            cpu: "10m"
            memory: "15Mi"
        securityContext:
          privileged: true
        volumeMounts:
        - name: cnibin
          mountPath: /host/opt/cni/bin
          mountPropagation: Bidirectional
      terminationGracePeriodSeconds: 10
      volumes:
      - name: cni
        hostPath: {path: /etc/cni/net.d}
      - name: cnibin
        hostPath: {path: /opt/cni/bin}
      - name: hostroot
        hostPath: {path: /}
      - name: kubelet-pods
        hostPath: {path: /var/lib/kubelet}
