# A network forwarder with many host mounts and memory in several units.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: contrail-agent
spec:
  selector: {matchLabels: {app: contrail-agent}}
  template:
    metadata:
      labels:
        app: contrail-agent
    spec:
      hostNetwork: true
      hostIPC: true
      hostPID: true
      nodeSelector: {"node-role.opencontrail.org": agent}
      tolerations:
      - operator: Exists
      initContainers:
      - name: vrouter-kernel-init
        image: hub.example.net/contrail-vrouter-kernel-init:2011.138
        imagePullPolicy: IfNotPresent
        securityContext: {privileged: true}
        volumeMounts:
        - {name: usr-src, mountPath: /usr/src}
        - {name: host-bin, mountPath: /host/bin}
      - name: node-init
        image: hub.example.net/contrail-node-init:2011.138
        env: [{name: CONTRAIL_STATUS_IMAGE, value: "hub.example.net/contrail-status:2011.138"}]
        securityContext: {privileged: true}
      containers:
      - name: vrouter-agent
        image: hub.example.net/contrail-vrouter-agent:2011.138
        envFrom: [{configMapRef: {name: contrail-env}}, {secretRef: {name: contrail-keystone, optional: true}, prefix: KEYSTONE_}]
        securityContext: {privileged: true}
        lifecycle: {preStop: {exec: {command: [/clean-up.sh]}}}
        resources:
          limits: {memory: 4G, hugepages-2Mi: 1Gi}
          requests: {memory: 1048576Ki, hugepages-2Mi: 1Gi, cpu: 1e0}
        volumeMounts:
        - {name: dev, mountPath: /dev}
        - {name: var-crashes, mountPath: /var/contrail/crashes}
      - name: nodemgr
        image: hub.example.net/contrail-nodemgr:2011.138
        env: [{name: NODE_TYPE, value: vrouter}, {name: DOCKER_HOST, value: 'unix://mnt/docker.sock'}]
      volumes:
      - name: dev
        hostPath: {path: /dev}
      - name: usr-src
        hostPath: {path: /usr/src}
      - name: host-bin
        hostPath: {path: /bin}
      - name: var-crashes
        hostPath: {path: /var/contrail/crashes}
