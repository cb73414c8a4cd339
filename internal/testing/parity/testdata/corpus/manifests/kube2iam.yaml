# A proxy for cloud roles: args with a dollar, host port that differs on the host network (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube2iam
spec:
  selector: {matchLabels: {name: kube2iam}}
  template:
    metadata:
      labels:
        name: kube2iam
    spec:
      hostNetwork: true
      containers: [{image: "jtblin/kube2iam:0.11.2", name: kube2iam, args: ["--base-role-arn=arn:aws:iam::123456789012:role/", "--node=$(NODE_NAME)", "--escaped=$$(NODE_NAME)"], ports: [{containerPort: 8181, hostPort: 8182, name: http}], securityContext: {privileged: true}, env: [{name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]
