# A metrics shipper that mounts /proc and the cgroup tree.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: metricbeat
spec:
  selector: {matchLabels: {k8s-app: metricbeat}}
  template:
    metadata:
      labels:
        k8s-app: metricbeat
    spec:
      serviceAccountName: metricbeat
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      containers:
      - name: metricbeat
        image: docker.elastic.co/beats/metricbeat:8.12.1
        args: ["-c", "/etc/metricbeat.yml", "-e", "-system.hostfs=/hostfs"]
        env: [{name: ELASTICSEARCH_PASSWORD, value: changeme}, {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {runAsUser: 0}
        resources:
          limits:
            memory: 200Mi
          requests: {cpu: 100m, memory: 100Mi}
        volumeMounts:
        - name: config
          mountPath: /etc/metricbeat.yml
          readOnly: true
          subPath: metricbeat.yml
        - name: modules
          mountPath: /usr/share/metricbeat/modules.d
          readOnly: true
        - name: proc
          mountPath: /hostfs/proc
          readOnly: true
        - name: cgroup
          mountPath: /hostfs/sys/fs/cgroup
          readOnly: true
      volumes:
      - name: proc
        hostPath: {path: /proc}
      - name: cgroup
        hostPath: {path: /sys/fs/cgroup}
      - {name: config, configMap: {defaultMode: 0640, name: metricbeat-daemonset-config}}
      - {name: modules, configMap: {defaultMode: 0640, name: metricbeat-daemonset-modules}}
