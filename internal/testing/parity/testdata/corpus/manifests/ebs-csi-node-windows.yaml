# A Windows block storage CSI node plugin with named pipes and backslashes.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ebs-csi-node-windows
spec:
  selector: {matchLabels: {app: ebs-csi-node-windows}}
  template:
    metadata:
      labels:
        app: ebs-csi-node-windows
    spec:
      nodeSelector: {kubernetes.io/os: windows}
      priorityClassName: system-node-critical
      containers:
      - name: ebs-plugin
        image: public.ecr.aws/ebs-csi-driver/aws-ebs-csi-driver:v1.28.0
        args: [node, '--endpoint=$(CSI_ENDPOINT)']
        env: [{name: CSI_ENDPOINT, value: 'unix:/csi/csi.sock'}]
        securityContext: {windowsOptions: {runAsUserName: ContainerAdministrator}}
        volumeMounts:
        - {name: kubelet-dir, mountPath: 'C:\var\lib\kubelet', mountPropagation: None}
        - {name: plugin-dir, mountPath: 'C:\csi'}
        - {name: csi-proxy-disk-pipe, mountPath: '\\.\pipe\csi-proxy-disk-v1'}
      volumes:
      - {name: kubelet-dir, hostPath: {path: 'C:\var\lib\kubelet', type: Directory}}
      - {name: plugin-dir, hostPath: {path: 'C:\var\lib\kubelet\plugins\ebs.csi.aws.com', type: DirectoryOrCreate}}
      - {name: csi-proxy-disk-pipe, hostPath: {path: '\\.\pipe\csi-proxy-disk-v1', type: ''}}
