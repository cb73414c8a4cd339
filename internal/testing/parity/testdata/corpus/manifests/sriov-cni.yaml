# A bare installer that sleeps, pulled by a bare image name.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: sriov-cni
spec:
  selector: {matchLabels: {name: sriov-cni}}
  template:
    metadata:
      labels:
        name: sriov-cni
        tier: node
    spec:
      nodeSelector: {kubernetes.io/arch: amd64}
      tolerations: [{key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}]
      containers:
      - name: kube-sriov-cni
        image: nfvpe/sriov-cni
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          privileged: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        resources: {requests: {cpu: "100m", memory: "50Mi"}, limits: {cpu: "100m", memory: "50Mi"}}
        volumeMounts:
        - {name: cnibin, mountPath: /host/opt/cni/bin}
      volumes:
      - name: cnibin
        hostPath: {path: /opt/cni/bin}
