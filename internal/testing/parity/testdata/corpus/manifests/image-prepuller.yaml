# A puller of images: an init container per image, then pause.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: image-prepuller
  labels:
    app: image-prepuller
spec:
  selector:
    matchLabels:
      app: image-prepuller
  template:
    metadata:
      labels:
        app: image-prepuller
    spec:
      terminationGracePeriodSeconds: 0
      initContainers:
      - {name: notebook, image: "quay.io/jupyter/datascience-notebook:2024-02-24", command: ["/bin/sh", "-c", "echo 'pulled'"]}
      - {name: tensorflow, image: "tensorflow/tensorflow:2.15.0-gpu", command: ["/bin/true"]}
      - {name: base, image: "ubuntu", command: ["/bin/true"], imagePullPolicy: Always}
      containers: [{name: pause, image: "registry.k8s.io/pause:3.9", resources: {requests: {cpu: 1m, memory: 8Mi}, limits: {cpu: 1m, memory: 8Mi}}}]
