# A daemon with sidecars, restart rules, resize policies and a file of variables.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: sidecar-restart-rules
spec:
  selector: {matchLabels: {app: restart-rules}}
  template:
    metadata:
      labels:
        app: restart-rules
    spec:
      initContainers:
      - {name: gen, image: "registry.example.com/app/gen:1", volumeMounts: [{name: env, mountPath: /env}]}
      - {name: proxy, image: "registry.example.com/app/proxy:1", restartPolicy: Always, startupProbe: {tcpSocket: {port: 15000, host: localhost}, failureThreshold: 30}, lifecycle: {preStop: {sleep: {seconds: 5}}}}
      containers:
      - name: main
        image: registry.example.com/app/main:1
        restartPolicy: Never
        restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42, 43]}}, {action: RestartAllContainers, exitCodes: {operator: NotIn, values: [0]}}]
        resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: memory, restartPolicy: RestartContainer}]
        resources: {requests: {cpu: 100m, memory: 64Mi}}
        env: [{name: TOKEN, valueFrom: {fileKeyRef: {volumeName: env, path: app.env, key: TOKEN, optional: true}}}]
        livenessProbe: {exec: {command: ["true"]}, terminationGracePeriodSeconds: 5}
      volumes: [{name: env, emptyDir: {}}]
