# A monitoring agent with three containers, Secret keys and a pod-level memory limit.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: newrelic-infra
  labels:
    app.kubernetes.io/name: newrelic-infrastructure
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: newrelic-infrastructure
  template:
    metadata:
      labels:
        app.kubernetes.io/name: newrelic-infrastructure
    spec:
      resources: {limits: {memory: 1Gi, cpu: "2"}, requests: {memory: 512Mi}}
      securityContext: {seccompProfile: {type: RuntimeDefault}}
      dnsPolicy: ClusterFirstWithHostNet
      dnsConfig: {options: [{name: ndots, value: '1'}]}
      hostNetwork: true
      containers:
      - {name: kubelet, image: newrelic/nri-kubernetes:3.25.0, env: [{name: NRI_KUBERNETES_KUBELET_ENABLED, value: "true"}, {name: NRK8S_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}], securityContext: {runAsUser: 1000, runAsGroup: 2000, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}, resources: {limits: {memory: 300M}, requests: {cpu: 100m, memory: 150M}}}
      - name: agent
        image: newrelic/infrastructure-bundle:3.2.35
        args: [newrelic-infra]
        securityContext: {privileged: true, runAsUser: 0, runAsGroup: 0, readOnlyRootFilesystem: true}
        env:
        - {name: NRIA_LICENSE_KEY, valueFrom: {secretKeyRef: {name: newrelic-license, key: licenseKey}}}
        resources: {limits: {memory: 300M}, requests: {cpu: 100m, memory: 150M}}
        volumeMounts: [{mountPath: /dev, name: dev}, {mountPath: /host, name: host-volume, readOnly: true}, {mountPath: /var/db/newrelic-infra/data, name: agent-tmpfs-data}]
      volumes: [{name: dev, hostPath: {path: /dev}}, {name: host-volume, hostPath: {path: /}}, {name: agent-tmpfs-data, emptyDir: {}}]
