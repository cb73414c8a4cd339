# An edge mesh: downstream pod anti affinity, config by a map with two paths.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: edgemesh-agent
  labels:
    k8s-app: kubeedge
    kubeedge: edgemesh-agent
spec:
  selector:
    matchLabels:
      k8s-app: kubeedge
      kubeedge: edgemesh-agent
  template:
    metadata:
      labels:
        k8s-app: kubeedge
        kubeedge: edgemesh-agent
    spec:
      affinity:
        nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]}]}}
        podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {topologyKey: kubernetes.io/hostname, namespaces: [kubeedge], namespaceSelector: {}, labelSelector: {matchExpressions: [{key: app, operator: In, values: [edgecore]}]}, matchLabelKeys: [pod-template-hash], mismatchLabelKeys: [tenant]}}]}
        podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: topology.kubernetes.io/zone}}]}
      hostNetwork: true
      containers: [{name: edgemesh-agent, securityContext: {privileged: true}, image: "kubeedge/edgemesh-agent:v1.15.0", env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}], resources: {limits: {cpu: 1, memory: 256Mi}, requests: {cpu: 0.5, memory: 128Mi}}, volumeMounts: [{name: conf, mountPath: /etc/edgemesh/config}]}]
      restartPolicy: Always
      volumes: [{name: conf, configMap: {name: edgemesh-agent-cfg}}]
