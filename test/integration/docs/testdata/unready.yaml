# Each workload starts no pod, or has one that is never ready.
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: agent}
  spec:
    selector: {matchLabels: {app: agent}}
    template:
      metadata: {labels: {app: agent}}
      spec: {nodeSelector: {gpu: a}, containers: [{name: c, image: "app:"}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: gated}
  spec: {readinessGates: [{conditionType: example.com/a}], containers: [{name: c, image: a}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: lost}
  spec: {nodeName: typo, containers: [{name: c, image: a}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: probed}
  spec:
    containers:
    - {name: c, image: a, ports: [{name: web, containerPort: 80}], readinessProbe: {httpGet: {port: http}}}
    - {name: other, image: a, ports: [{name: http, containerPort: 81}]}
