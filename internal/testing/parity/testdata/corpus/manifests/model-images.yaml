# A node cache of models that mounts images as volumes.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: model-images
  labels:
    app: model-images
spec:
  selector:
    matchLabels:
      app: model-images
  template:
    metadata:
      labels:
        app: model-images
    spec:
      containers:
      - {name: keep, image: "registry.example.com/base/pause:3", volumeMounts: [{name: llm, mountPath: /models/llm, readOnly: true}, {name: tokenizer, mountPath: /models/tok, subPath: v2}]}
      volumes:
      - {name: llm, image: {reference: "registry.example.com/models/llm-7b:2025-06", pullPolicy: IfNotPresent}}
      - {name: tokenizer, image: {reference: "registry.example.com/models/tok"}}
