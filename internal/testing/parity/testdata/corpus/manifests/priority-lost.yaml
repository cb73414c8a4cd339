# A manifest with a name, namespace and labels in the template's metadata.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: priority-lost}
spec:
  selector: {matchLabels: {app: priority-lost}}
  template:
    metadata: {name: pod, namespace: elsewhere, generateName: pod-, labels: {app: priority-lost}, finalizers: [example.com/x], ownerReferences: []}
    spec:
      priority: 100
      priorityClassName: ""
      serviceAccount: one
      serviceAccountName: two
      containers: [{name: c, image: "registry.example.com/app/c:1"}]
