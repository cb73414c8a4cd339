# A manifest with misspelled and misplaced fields, which cause only warnings.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: typos
  labels:
    app: typos
spec:
  selector:
    matchLabels:
      app: typos
  template:
    metadata:
      labels:
        app: typos
    spec:
      hostnetwork: true
      nodeSelectors: {disk: ssd}
      containers:
      - name: c
        image: registry.example.com/app/c:1
        imagePullPolicies: Always
        resource: {limits: {cpu: 1}}
        livenessProbe: {httpGet: {path: /, port: 80}, initialDelaySecond: 3}
        env: [{name: A, value: a, valuefrom: {}}]
      updateStrategy: {type: OnDelete}
