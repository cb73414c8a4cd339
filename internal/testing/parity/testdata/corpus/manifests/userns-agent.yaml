# A hardened agent in a user namespace: unmasked proc, AppArmor by field.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: userns-agent
spec:
  selector: {matchLabels: {app: userns-agent}}
  template:
    metadata:
      labels:
        app: userns-agent
    spec:
      hostUsers: false
      securityContext: {appArmorProfile: {type: RuntimeDefault}, supplementalGroups: [3000, 4000], supplementalGroupsPolicy: Strict, fsGroup: 2000, fsGroupChangePolicy: Always, seLinuxChangePolicy: MountOption, seLinuxOptions: {user: system_u, role: system_r, type: container_t, level: "s0:c1,c2"}}
      containers:
      - {name: agent, image: "registry.example.com/sec/agent:2", securityContext: {procMount: Unmasked, appArmorProfile: {type: Localhost, localhostProfile: agent}, runAsNonRoot: true, runAsUser: 1000}, volumeMounts: [{name: ro, mountPath: /ro, readOnly: true, recursiveReadOnly: IfPossible}, {name: ro, mountPath: /ro2, readOnly: true, recursiveReadOnly: Enabled, bindMountOptions: [noexec, nosuid]}]}
      volumes: [{name: ro, hostPath: {path: /srv}}]
