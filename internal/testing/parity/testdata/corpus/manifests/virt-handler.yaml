# A virtual machine node agent with device mounts, SELinux labels and many tolerations.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: virt-handler
spec:
  selector: {matchLabels: {kubevirt.io: virt-handler}}
  template:
    metadata:
      labels:
        kubevirt.io: virt-handler
        prometheus.kubevirt.io: "true"
    spec:
      hostPID: true
      serviceAccountName: kubevirt-handler
      priorityClassName: kubevirt-cluster-critical
      securityContext: {seLinuxOptions: {level: s0, type: spc_t}}
      initContainers:
      - {name: virt-launcher, image: "quay.io/kubevirt/virt-launcher:v1.1.1", command: [/bin/sh, -c], args: ["node-labeller.sh"], securityContext: {privileged: true}, volumeMounts: [{mountPath: /var/lib/kubevirt-node-labeller, name: node-labeller}]}
      containers:
      - name: virt-handler
        image: quay.io/kubevirt/virt-handler:v1.1.1
        command: [virt-handler]
        args: [--port, "8443", --hostname-override, $(NODE_NAME), --pod-ip-address, $(MY_POD_IP), --max-metric-requests, "3", --graceful-shutdown-seconds, "315", "-v", "2"]
        ports: [{containerPort: 8443, name: metrics, protocol: TCP}]
        env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: MY_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        livenessProbe: {failureThreshold: 3, httpGet: {scheme: HTTPS, port: 8443, path: /healthz}, initialDelaySeconds: 15, periodSeconds: 45, timeoutSeconds: 10}
        resources:
          requests: {cpu: 10m, memory: 325Mi}
        securityContext: {privileged: true, seLinuxOptions: {level: s0}}
        volumeMounts: [{mountPath: /var/run/kubevirt, mountPropagation: Bidirectional, name: virt-share-dir}, {mountPath: /var/lib/kubelet/pods, name: kubelet-pods, mountPropagation: Bidirectional}, {mountPath: /etc/podinfo, name: podinfo}]
      volumes:
      - {name: virt-share-dir, hostPath: {path: /var/run/kubevirt}}
      - {name: kubelet-pods, hostPath: {path: /var/lib/kubelet/pods}}
      - {name: node-labeller, hostPath: {path: /var/lib/kubevirt-node-labeller}}
      - {name: podinfo, downwardAPI: {items: [{path: network-info, fieldRef: {fieldPath: "metadata.annotations['kubevirt.io/network-info']"}}]}}
      terminationGracePeriodSeconds: 350
      tolerations: [{key: CriticalAddonsOnly, operator: Exists}]
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 10%}}
