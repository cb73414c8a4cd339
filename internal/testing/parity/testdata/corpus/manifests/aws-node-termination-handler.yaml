# A spot interruption handler with many empty settings.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: aws-node-termination-handler
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: aws-node-termination-handler
      kubernetes.io/os: linux
  template:
    metadata:
      labels:
        app.kubernetes.io/name: aws-node-termination-handler
        kubernetes.io/os: linux
    spec:
      serviceAccountName: aws-node-termination-handler
      hostNetwork: true
      dnsPolicy: "ClusterFirstWithHostNet"
      securityContext: {fsGroup: 1000}
      containers:
      - name: aws-node-termination-handler
        image: public.ecr.aws/aws-ec2/aws-node-termination-handler:v1.21.0
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, runAsGroup: 1000, runAsNonRoot: true, runAsUser: 1000}
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: WEBHOOK_URL
          value: ''
        - name: METADATA_TRIES
          value: '3'
        - name: DRY_RUN
          value: 'false'
        - name: POD_TERMINATION_GRACE_PERIOD
          value: '-1'
        livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 5, periodSeconds: 5}
