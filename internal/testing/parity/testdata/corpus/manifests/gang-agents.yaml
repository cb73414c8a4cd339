# A manifest with a scheduling group and eviction responders.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: gang-agents
spec:
  selector: {matchLabels: {app: gang-agents}}
  template:
    metadata:
      labels:
        app: gang-agents
    spec:
      schedulingGroup: {podGroupName: trainers}
      evictionResponders: [{name: drain.example.com/agent, priority: 10}]
      containers: [{name: c, image: "registry.example.com/app/c:1", volumeMounts: [{name: tmp, mountPath: /tmp}]}]
      volumes: [{name: tmp, emptyDir: {mode: 01777}}]
