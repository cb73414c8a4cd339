# A Windows metrics exporter with a host process and an init container that opens the firewall.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: windows-exporter
spec:
  selector: {matchLabels: {app: windows-exporter}}
  template:
    metadata:
      labels:
        app: windows-exporter
    spec:
      securityContext:
        windowsOptions:
          hostProcess: true
          runAsUserName: "NT AUTHORITY\\system"
      hostNetwork: true
      initContainers:
      - name: configure-firewall
        image: mcr.microsoft.com/powershell:lts-nanoserver-1809
        command: ["powershell"]
        args: [New-NetFirewallRule, -DisplayName, "'windows-exporter'", -Direction, inbound, -Profile, Any, -Action, Allow, -LocalPort, "9182", -Protocol, TCP]
      containers:
      - name: windows-exporter
        image: ghcr.io/prometheus-community/windows-exporter:0.25.1
        args: ["--config.file=%CONTAINER_SANDBOX_MOUNT_POINT%/config.yml", "--collector.textfile.directories=%CONTAINER_SANDBOX_MOUNT_POINT%"]
        ports: [{containerPort: 9182, hostPort: 9182, name: http}]
        volumeMounts: [{name: windows-exporter-config, mountPath: /config.yml, subPath: config.yml}]
      nodeSelector: {kubernetes.io/os: windows}
      volumes:
      - {name: windows-exporter-config, configMap: {name: windows-exporter-config}}
