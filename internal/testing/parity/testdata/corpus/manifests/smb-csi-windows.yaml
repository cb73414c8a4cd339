# A file share driver on Windows 2022, os left out.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: smb-csi-windows
  labels:
    app: csi-smb-node-win
spec:
  selector:
    matchLabels:
      app: csi-smb-node-win
  template:
    metadata:
      labels:
        app: csi-smb-node-win
    spec:
      securityContext: {windowsOptions: {runAsUserName: 'NT AUTHORITY\SYSTEM', hostProcess: true}}
      hostNetwork: true
      nodeSelector: {kubernetes.io/os: windows, node.kubernetes.io/windows-build: 10.0.20348}
      containers:
      - {name: smb, image: "registry.k8s.io/sig-storage/smbplugin:v1.14.0", command: [smbplugin.exe], args: [--v=5, --endpoint=$(CSI_ENDPOINT), --enable-windows-host-process=true], env: [{name: CSI_ENDPOINT, value: 'unix://C:\\var\\lib\\kubelet\\plugins\\smb.csi.k8s.io\\csi.sock'}], resources: {limits: {memory: 200Mi}, requests: {cpu: 10m, memory: 40Mi}}}
