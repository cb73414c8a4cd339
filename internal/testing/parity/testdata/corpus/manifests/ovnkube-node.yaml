# A virtual network node agent with three containers, a script as its command and runAsUser 0.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ovnkube-node
spec:
  selector: {matchLabels: {name: ovnkube-node}}
  template:
    metadata:
      annotations:
        kubernetes.io/description: |
          The half of the virtual network that runs on nodes.
          Needs Open vSwitch.
      labels:
        name: ovnkube-node
    spec:
      serviceAccountName: ovn
      hostNetwork: true
      dnsPolicy: Default
      hostPID: true
      containers:
      - name: ovnkube-node
        image: "docker.io/ovnkube/ovn-daemonset-u:latest"
        imagePullPolicy: Always
        command: ["/root/ovnkube.sh", "ovn-node"]
        securityContext:
          runAsUser: 0
          privileged: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: host-slash
          mountPath: /host
          readOnly: true
        - {name: host-run-ovs, mountPath: /run/openvswitch/}
        - name: host-netns
          mountPath: /run/netns
          readOnly: true
          mountPropagation: HostToContainer
        resources:
          requests:
            cpu: 100m
            memory: 300Mi
        env:
        - {name: OVN_DAEMONSET_VERSION, value: "1.2.0"}
        - {name: OVNKUBE_LOGLEVEL, value: "4"}
        - name: OVN_NET_CIDR
          valueFrom: {configMapKeyRef: {name: ovn-config, key: net_cidr}}
        - {name: K8S_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        readinessProbe:
          exec:
            command: ["/usr/bin/ovn-kube-util", "readiness-probe", "-t", "ovnkube-node"]
          initialDelaySeconds: 30
          timeoutSeconds: 30
          periodSeconds: 60
      - name: ovn-controller
        image: "docker.io/ovnkube/ovn-daemonset-u:latest"
        command: ["/root/ovnkube.sh", "ovn-controller"]
        securityContext: {runAsUser: 0, capabilities: {add: ["SYS_NICE"]}}
        resources: {requests: {cpu: 100m, memory: 300Mi}}
        volumeMounts:
        - {name: host-run-ovs, mountPath: /run/openvswitch/}
        - {name: host-run-ovs, mountPath: /run/openvswitch}
      nodeSelector:
        kubernetes.io/os: "linux"
      volumes:
      - name: host-slash
        hostPath: {path: /}
      - name: host-run-ovs
        hostPath: {path: /run/openvswitch}
      - name: host-netns
        hostPath: {path: /run/netns}
      tolerations:
      - operator: Exists
  updateStrategy:
    type: OnDelete
