# An installer of a runtime: lifecycle that cleans up, runtime handlers in env.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kata-deploy
  labels:
    name: kata-deploy
spec:
  selector:
    matchLabels:
      name: kata-deploy
  template:
    metadata:
      labels:
        name: kata-deploy
    spec:
      serviceAccountName: kata-deploy-sa
      hostPID: true
      containers:
      - name: kube-kata
        image: quay.io/kata-containers/kata-deploy:latest
        imagePullPolicy: Always
        lifecycle:
          preStop: {exec: {command: ["bash", "-c", "/opt/kata-artifacts/scripts/kata-deploy.sh cleanup"]}}
          stopSignal: SIGUSR1
        command: ["bash", "-c", "/opt/kata-artifacts/scripts/kata-deploy.sh install"]
        env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: SHIMS, value: "clh dragonball fc qemu"}, {name: DEBUG, value: "false"}, {name: SNAPSHOTTER_HANDLER_MAPPING, value: ""}]
        securityContext: {privileged: true}
        volumeMounts: [{name: crio-conf, mountPath: /etc/crio/}, {name: kata-artifacts, mountPath: /opt/kata/}]
      os: {name: linux}
      volumes: [{name: crio-conf, hostPath: {path: /etc/crio/}}, {name: kata-artifacts, hostPath: {path: /opt/kata/, type: DirectoryOrCreate}}]
