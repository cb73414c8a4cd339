# A driver of dynamic resource allocation with a claim of its own.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: dra-kubelet-plugin
spec:
  selector: {matchLabels: {app: dra-example-driver-kubelet-plugin}}
  template:
    metadata:
      labels:
        app: dra-example-driver-kubelet-plugin
    spec:
      resourceClaims:
      - {name: admin, resourceClaimTemplateName: all-gpus-admin}
      - {name: link, resourceClaimName: fabric-link}
      containers:
      - name: plugin
        image: registry.example.com/dra/example-driver:v0.2.0
        command: [dra-example-kubeletplugin]
        resources: {claims: [{name: admin, request: gpu}, {name: link}], requests: {cpu: 100m}}
        env: [{name: CDI_ROOT, value: /var/run/cdi}, {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {privileged: true}
        volumeMounts: [{name: plugins, mountPath: /var/lib/kubelet/plugins}, {name: cdi, mountPath: /var/run/cdi}]
      volumes: [{name: plugins, hostPath: {path: /var/lib/kubelet/plugins}}, {name: cdi, hostPath: {path: /var/run/cdi}}]
