# A gossip agent on every node: TCP and UDP on the same port, a long shell command.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: consul-client
spec:
  selector:
    matchLabels:
      app: consul
      component: client
      hasDNS: "true"
  template:
    metadata:
      annotations:
        consul.hashicorp.com/connect-inject: "false"
      labels:
        app: consul
        component: client
        hasDNS: "true"
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: {fsGroup: 1000, runAsGroup: 1000, runAsNonRoot: true, runAsUser: 100}
      volumes: [{name: data, emptyDir: {medium: ''}}, {name: config, configMap: {name: consul-client-config}}]
      containers:
      - name: consul
        image: hashicorp/consul:1.15.0
        env: [{name: ADVERTISE_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: CONSUL_DISABLE_PERM_MGMT, value: 'true'}]
        command:
        - /bin/sh
        - -ec
        - |
          exec /usr/local/bin/docker-entrypoint.sh consul agent \
            -node="${NODE}" -advertise="${ADVERTISE_IP}" -bind=0.0.0.0 \
            -hcl='leave_on_terminate = true' -data-dir=/consul/data \
            -retry-join="${CONSUL_FULLNAME}-server-0.${CONSUL_FULLNAME}-server.${NAMESPACE}.svc:8301"
        volumeMounts: [{name: data, mountPath: /consul/data}, {name: config, mountPath: /consul/config}]
        ports: [{containerPort: 8500, hostPort: 8500, name: http}, {containerPort: 8502, hostPort: 8502, name: grpc}, {containerPort: 8301, protocol: TCP, name: serflan-tcp}, {containerPort: 8301, protocol: UDP, name: serflan-udp}, {containerPort: 8600, name: dns-tcp, protocol: TCP}, {containerPort: 8600, name: dns-udp, protocol: UDP}]
        readinessProbe: {exec: {command: ["/bin/sh", "-ec", "curl http://127.0.0.1:8500/v1/status/leader 2>/dev/null | grep -E '\".+\"'"]}}
        resources:
          limits:
            cpu: 100m
            memory: 100Mi
          requests:
            cpu: 100m
            memory: 100Mi
