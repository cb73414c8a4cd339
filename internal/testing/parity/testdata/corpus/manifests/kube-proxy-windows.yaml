# The proxy on Windows nodes, in a host process container.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: kube-proxy-windows
spec:
  selector:
    matchLabels:
      k8s-app: kube-proxy-windows
  template:
    metadata:
      labels:
        k8s-app: kube-proxy-windows
    spec:
      serviceAccountName: kube-proxy
      os: {name: windows}
      securityContext:
        windowsOptions:
          hostProcess: true
          runAsUserName: "NT AUTHORITY\\system"
      hostNetwork: true
      containers:
      - name: kube-proxy
        image: sigwindowstools/kube-proxy:v1.29.2-calico-hostprocess
        args: ["$env:CONTAINER_SANDBOX_MOUNT_POINT/kube-proxy/start.ps1"]
        workingDir: "$env:CONTAINER_SANDBOX_MOUNT_POINT/kube-proxy/"
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: CNI_BIN_PATH
          value: 'C:\\opt\\cni\\bin'
        volumeMounts:
        - mountPath: /mounts/kube-proxy
          name: kube-proxy
      nodeSelector: {kubernetes.io/os: windows}
      tolerations:
      - operator: Exists
      volumes:
      - name: kube-proxy
        configMap: {name: kube-proxy}
