# A manifest whose selector does not match its template labels (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: selector-mismatch
  labels:
    app.kubernetes.io/name: selector-mismatch
spec:
  selector: {matchLabels: {app: selector-mismatch}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: selector-mismatch
    spec:
      containers: [{name: c, image: "registry.example.com/app/c:1"}]
