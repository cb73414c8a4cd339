# A Windows log agent with gMSA and a path with a drive.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: win-log-agent
spec:
  selector: {matchLabels: {app: win-log-agent}}
  template:
    metadata:
      labels:
        app: win-log-agent
    spec:
      os: {name: windows}
      nodeSelector: {beta.kubernetes.io/os: windows}
      tolerations: [{key: os, operator: Equal, value: windows, effect: NoSchedule}]
      securityContext: {windowsOptions: {gmsaCredentialSpecName: logs, gmsaCredentialSpec: '{"CmsPlugins":["ActiveDirectory"]}', runAsUserName: 'CORP\log$'}}
      containers: [{name: agent, image: "registry.example.com/win/agent:ltsc2019", volumeMounts: [{name: logs, mountPath: 'C:\logs'}], workingDir: 'C:\agent', command: [agent.exe, /console]}]
      volumes: [{name: logs, hostPath: {path: 'C:\ProgramData\docker\containers'}}]
