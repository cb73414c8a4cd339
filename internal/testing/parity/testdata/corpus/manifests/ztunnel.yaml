# A node proxy of a mesh without sidecars: projected token, seconds to drain, inheriting env.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ztunnel
  labels:
    app: ztunnel
spec:
  selector:
    matchLabels:
      app: ztunnel
  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  template:
    metadata:
      labels:
        app: ztunnel
      annotations:
        prometheus.io/port: "15020"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: ztunnel
      terminationGracePeriodSeconds: 30
      tolerations: [{effect: NoSchedule, operator: Exists}, {key: CriticalAddonsOnly, operator: Exists}, {effect: NoExecute, operator: Exists}]
      containers:
      - name: istio-proxy
        image: "docker.io/istio/ztunnel:1.20.3"
        ports: [{containerPort: 15020, name: ztunnel-stats, protocol: TCP}]
        resources:
          requests:
            cpu: 500m
            memory: 2048Mi
        securityContext: {allowPrivilegeEscalation: false, privileged: false, capabilities: {drop: [ALL], add: [NET_ADMIN, SYS_ADMIN, NET_RAW]}, readOnlyRootFilesystem: true, runAsGroup: 1337, runAsNonRoot: false, runAsUser: 0}
        readinessProbe: {httpGet: {port: 15021, path: /healthz/ready}}
        args: [proxy, ztunnel]
        env:
        - name: CA_ADDRESS
          value: "istiod.istio-system.svc:15012"
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: INSTANCE_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: SERVICE_ACCOUNT
          valueFrom:
            fieldRef:
              fieldPath: spec.serviceAccountName
        volumeMounts: [{mountPath: /var/run/secrets/istio, name: istiod-ca-cert}, {mountPath: /var/run/secrets/tokens, name: istio-token}, {mountPath: /tmp, name: tmp}]
      volumes:
      - {name: istio-token, projected: {sources: [{serviceAccountToken: {path: istio-token, expirationSeconds: 43200, audience: istio-ca}}]}}
      - {name: istiod-ca-cert, configMap: {name: istio-ca-root-cert}}
      - {name: tmp, emptyDir: {}}
