# A NIC device plugin with hugepages from the downward API and custom resource names.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: sriov-device-plugin
spec:
  selector: {matchLabels: {name: sriov-device-plugin}}
  template:
    metadata:
      labels:
        name: sriov-device-plugin
        tier: node
    spec:
      hostNetwork: true
      nodeSelector: {feature.node.kubernetes.io/network-sriov.capable: "true"}
      tolerations: [{key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}]
      serviceAccountName: sriov-device-plugin
      containers:
      - name: kube-sriovdp
        image: ghcr.io/k8snetworkplumbingwg/sriov-network-device-plugin:v3.6.2
        args: [--log-dir=sriovdp, --log-level=10]
        securityContext: {privileged: true}
        resources: {requests: {cpu: 250m, memory: 40Mi, hugepages-1Gi: 2Gi}, limits: {cpu: 1, memory: 200Mi, hugepages-1Gi: 2Gi, intel.com/sriov_netdevice: 1}}
        volumeMounts: [{name: podinfo, mountPath: /etc/podinfo}, {name: config-volume, mountPath: /etc/pcidp}, {name: hp, mountPath: /dev/hugepages}]
      volumes:
      - name: podinfo
        downwardAPI:
          defaultMode: 0440
          items:
          - {path: labels, fieldRef: {fieldPath: metadata.labels}}
          - {path: annotations, fieldRef: {fieldPath: metadata.annotations}, mode: 0400}
          - {path: hugepages_1G_limit, resourceFieldRef: {containerName: kube-sriovdp, resource: limits.hugepages-1Gi, divisor: 1Mi}}
          - {path: cpu, resourceFieldRef: {containerName: kube-sriovdp, resource: limits.cpu, divisor: 1m}}
      - {name: config-volume, configMap: {name: sriovdp-config, items: [{key: config.json, path: config.json}]}}
      - {name: hp, emptyDir: {medium: HugePages-1Gi}}
