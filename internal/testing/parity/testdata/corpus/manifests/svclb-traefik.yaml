# A load balancer made of pods: sysctls, generated names of ports.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: svclb-traefik
spec:
  selector:
    matchLabels:
      app: svclb-traefik
      svccontroller.k3s.cattle.io/svcname: traefik
  template:
    metadata:
      labels:
        app: svclb-traefik
        svccontroller.k3s.cattle.io/svcname: traefik
    spec:
      automountServiceAccountToken: false
      securityContext: {sysctls: [{name: net.ipv4.ip_forward, value: "1"}]}
      containers:
      - {name: lb-tcp-80, image: "rancher/klipper-lb:v0.4.5", imagePullPolicy: IfNotPresent, ports: [{containerPort: 80, hostPort: 80, name: lb-tcp-80, protocol: TCP}], env: [{name: SRC_PORT, value: "80"}, {name: SRC_RANGES, value: 0.0.0.0/0}, {name: DEST_PROTO, value: TCP}, {name: DEST_IPS, value: "10.43.67.2"}], securityContext: {capabilities: {add: [NET_ADMIN]}}}
      - {name: lb-tcp-443, image: "rancher/klipper-lb:v0.4.5", imagePullPolicy: IfNotPresent, ports: [{containerPort: 443, hostPort: 443, name: lb-tcp-443, protocol: TCP}], securityContext: {capabilities: {add: [NET_ADMIN]}}}
      tolerations: [{key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}, {key: CriticalAddonsOnly, operator: Exists}]
