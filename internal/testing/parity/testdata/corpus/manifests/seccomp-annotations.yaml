# A manifest that sets seccomp only through pod and container annotations.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: seccomp-annotations
spec:
  selector: {matchLabels: {app: seccomp-annotations}}
  template:
    metadata:
      annotations:
        seccomp.security.alpha.kubernetes.io/pod: runtime/default
        container.seccomp.security.alpha.kubernetes.io/a: localhost/profiles/a.json
        container.seccomp.security.alpha.kubernetes.io/b: docker/default
      labels:
        app: seccomp-annotations
    spec:
      containers: [{name: a, image: "registry.example.com/app/a:1"}, {name: b, image: "registry.example.com/app/b:1"}]
