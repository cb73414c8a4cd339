# A labeller of bridges with a cpu request as a bare fraction.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: bridge-marker
spec:
  selector: {matchLabels: {name: bridge-marker}}
  template:
    metadata:
      labels:
        name: bridge-marker
    spec:
      hostNetwork: true
      containers: [{name: bridge-marker, image: "quay.io/kubevirt/bridge-marker:0.11.0", args: ["-node-name", $(NODE_NAME)], resources: {requests: {cpu: 0.01, memory: 15.5Mi}}, env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]}]
