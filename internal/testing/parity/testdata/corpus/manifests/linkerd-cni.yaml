# A service mesh CNI installer with a preStop sleep.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: linkerd-cni
  labels:
    k8s-app: linkerd-cni
spec:
  selector:
    matchLabels:
      k8s-app: linkerd-cni
  template:
    metadata:
      labels:
        k8s-app: linkerd-cni
      annotations:
        linkerd.io/created-by: linkerd/cli stable-2.14.10
        linkerd.io/inject: disabled
    spec:
      hostNetwork: true
      serviceAccountName: linkerd-cni
      containers:
      - name: install-cni
        image: cr.l5d.io/linkerd/cni-plugin:v1.3.0
        env:
        - {name: DEST_CNI_NET_DIR, valueFrom: {configMapKeyRef: {name: linkerd-cni-config, key: dest_cni_net_dir}}}
        - name: CNI_NETWORK_CONFIG
          value: |-
            {
              "name": "linkerd-cni",
              "type": "linkerd-cni",
              "log_level": "info",
              "kubernetes": {"kubeconfig": "__KUBECONFIG_FILEPATH__"},
              "linkerd": {"incoming-proxy-port": 4143, "outgoing-proxy-port": 4140, "proxy-uid": 2102}
            }
        - {name: SLEEP, value: "true"}
        lifecycle: {preStop: {exec: {command: [/bin/sh, -c, 'kill -15 1; sleep 15s']}}}
        volumeMounts: [{mountPath: /host/opt/cni/bin, name: cni-bin-dir}]
        securityContext: {readOnlyRootFilesystem: true, privileged: false}
      volumes: [{name: cni-bin-dir, hostPath: {path: /opt/cni/bin}}]
