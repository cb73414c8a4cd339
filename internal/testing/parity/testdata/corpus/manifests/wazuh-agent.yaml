# An intrusion detector with a start script in the lifecycle and shared processes.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: wazuh-agent
spec:
  selector:
    matchLabels:
      app: wazuh-agent
  template:
    metadata:
      labels:
        app: wazuh-agent
    spec:
      shareProcessNamespace: true
      initContainers:
      - {name: cleanup, image: "busybox:1.28", command: [sh, -c, "rm -f /agent/var/run/*.pid || true"], volumeMounts: [{name: data, mountPath: /agent}]}
      containers:
      - name: wazuh-agent
        image: registry.example.com/sec/wazuh-agent:4.7.2
        lifecycle:
          postStart: {exec: {command: ["/bin/sh", "-c", "sleep 10; /var/ossec/bin/ossec-control status"]}}
          preStop: {exec: {command: ["/bin/sh", "-c", "/var/ossec/bin/deregister ${NODE_NAME}"]}}
        env: [{name: WAZUH_MANAGER, value: manager.wazuh.svc}, {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        resources: {requests: {cpu: .1, memory: 128Mi}, limits: {cpu: .5, memory: 5.12e8}}
        volumeMounts: [{name: data, mountPath: /var/ossec/data}]
      volumes: [{name: data, hostPath: {path: /var/lib/wazuh}}]
