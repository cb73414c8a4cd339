# A proxy with a bootstrap container and a preStop drain.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: contour-envoy
  labels:
    app: envoy
spec:
  selector:
    matchLabels:
      app: envoy
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 10%}}
  template:
    metadata:
      labels:
        app: envoy
    spec:
      containers:
      - {name: shutdown-manager, image: "ghcr.io/projectcontour/contour:v1.28.1", command: [/bin/contour], args: [envoy, shutdown-manager], lifecycle: {preStop: {exec: {command: [/bin/contour, envoy, shutdown]}}}, volumeMounts: [{name: envoy-admin, mountPath: /admin}]}
      - name: envoy
        image: docker.io/envoyproxy/envoy:v1.29.1
        command: [envoy]
        args: [-c, /config/envoy.json, --service-cluster $(CONTOUR_NAMESPACE), --service-node $(ENVOY_POD_NAME), --log-level info]
        env: [{name: CONTOUR_NAMESPACE, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}}, {name: ENVOY_POD_NAME, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}]
        ports: [{containerPort: 8080, hostPort: 80, name: http, protocol: TCP}, {containerPort: 8443, hostPort: 443, name: https, protocol: TCP}]
        readinessProbe: {httpGet: {path: /ready, port: 8002}, initialDelaySeconds: 3, periodSeconds: 4}
        lifecycle: {preStop: {httpGet: {path: /shutdown, port: 8090, scheme: HTTP}}}
        volumeMounts: [{name: envoy-config, mountPath: /config, readOnly: true}, {name: envoy-admin, mountPath: /admin}]
      initContainers: [{name: envoy-initconfig, image: "ghcr.io/projectcontour/contour:v1.28.1", command: [contour], args: [bootstrap, /config/envoy.json], volumeMounts: [{name: envoy-config, mountPath: /config}]}]
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 300
      volumes: [{name: envoy-admin, emptyDir: {}}, {name: envoy-config, emptyDir: {}}]
