# A Windows agent whose spec has a Linux field too (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: win-webserver-agent
  labels:
    app: win-agent
spec:
  selector:
    matchLabels:
      app: win-agent
  template:
    metadata:
      labels:
        app: win-agent
    spec:
      os: {name: windows}
      nodeSelector: {kubernetes.io/os: windows}
      securityContext: {windowsOptions: {gmsaCredentialSpecName: webapp01, runAsUserName: ContainerUser}, runAsUser: 1000}
      containers: [{name: agent, image: "mcr.microsoft.com/windows/servercore:ltsc2022", command: [powershell.exe, -command], args: ["while ($true) { Start-Sleep -Seconds 60 }"], securityContext: {capabilities: {add: [NET_ADMIN]}}}]
