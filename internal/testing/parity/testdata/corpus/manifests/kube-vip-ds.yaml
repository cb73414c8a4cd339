# A virtual IP manager for control plane nodes, with numeric env values as strings.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-vip-ds
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kube-vip-ds, app.kubernetes.io/version: v0.7.0}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kube-vip-ds
        app.kubernetes.io/version: v0.7.0
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions: [{key: node-role.kubernetes.io/master, operator: Exists}]
            - matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
      - args: [manager]
        env:
        - {name: vip_arp, value: "true"}
        - {name: port, value: "6443"}
        - {name: vip_cidr, value: "32"}
        - {name: cp_enable, value: "true"}
        - {name: vip_leaseduration, value: "5"}
        - {name: address, value: "192.168.0.40"}
        image: ghcr.io/kube-vip/kube-vip:v0.7.0
        imagePullPolicy: Always
        name: kube-vip
        resources: {}
        securityContext: {capabilities: {add: [NET_ADMIN, NET_RAW, SYS_TIME]}}
      hostNetwork: true
      serviceAccountName: kube-vip
      tolerations:
      - operator: Exists
