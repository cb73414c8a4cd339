# An extensions/v1beta1 ingress controller moved to apps/v1 without a selector (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: nginx-ingress-old
spec:
  template:
    metadata:
      labels:
        app: ingress-nginx
    spec:
      terminationGracePeriodSeconds: 60
      containers:
      - name: nginx-ingress-controller
        image: k8s.gcr.io/nginx-ingress-controller:0.9.0-beta.15
        args: [/nginx-ingress-controller, --default-backend-service=$(POD_NAMESPACE)/default-http-backend]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        ports: [{containerPort: 80, hostPort: 80}, {containerPort: 443, hostPort: 443}]
        readinessProbe: {httpGet: {path: /healthz, port: 10254, scheme: HTTP}}
