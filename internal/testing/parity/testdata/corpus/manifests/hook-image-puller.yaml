# A pre-upgrade image puller with two init containers of the same name (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hook-image-puller
spec:
  selector: {matchLabels: {component: hook-image-puller}}
  template:
    metadata:
      labels:
        component: hook-image-puller
    spec:
      automountServiceAccountToken: false
      nodeSelector: {}
      initContainers:
      - {name: image-pull-singleuser, image: "quay.io/jupyterhub/k8s-singleuser-sample:3.2.1", command: [/bin/sh, -c, echo "Pulling complete"]}
      - {name: image-pull-singleuser, image: "quay.io/jupyter/minimal-notebook:latest", command: [/bin/sh, -c, echo "Pulling complete"]}
      containers: [{name: pause, image: "registry.k8s.io/pause:3.9", securityContext: {allowPrivilegeEscalation: false, runAsUser: 65534, runAsGroup: 65534}}]
