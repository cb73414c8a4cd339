# A backup agent: host pods mounted, scratch in an empty dir, env from a secret file.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: velero-node-agent
  labels:
    name: node-agent
spec:
  selector:
    matchLabels:
      name: node-agent
  template:
    metadata:
      labels:
        name: node-agent
        role: server
    spec:
      serviceAccountName: velero
      securityContext: {runAsUser: 0}
      terminationGracePeriodSeconds: 3600
      volumes:
      - {name: host-pods, hostPath: {path: /var/lib/kubelet/pods}}
      - {name: host-plugins, hostPath: {path: /var/lib/kubelet/plugins}}
      - {name: scratch, emptyDir: {sizeLimit: 500e6}}
      - {name: cloud-credentials, secret: {secretName: cloud-credentials}}
      containers:
      - name: node-agent
        image: velero/velero:v1.13.0
        imagePullPolicy: Always
        command: [/velero]
        args: [node-agent, server, --features=]
        volumeMounts: [{name: host-pods, mountPath: /host_pods, mountPropagation: HostToContainer}, {name: scratch, mountPath: /scratch}, {name: cloud-credentials, mountPath: /credentials}]
        env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: AWS_SHARED_CREDENTIALS_FILE, value: /credentials/cloud}]
