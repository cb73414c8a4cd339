# A cloud network plugin with an exec gRPC probe, instance type affinity and a metrics port.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: aws-node
  labels: {app.kubernetes.io/name: aws-node, app.kubernetes.io/managed-by: Helm, app.kubernetes.io/version: v1.16.2}
spec:
  selector: {matchLabels: {k8s-app: aws-node}}
  template:
    metadata:
      labels:
        k8s-app: aws-node
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/os
                operator: In
                values: [linux]
              - key: kubernetes.io/arch
                operator: In
                values: [amd64, arm64]
              - key: eks.amazonaws.com/compute-type
                operator: NotIn
                values: [fargate, hybrid]
      containers:
      - name: aws-node
        image: 602401143452.dkr.ecr.us-west-2.amazonaws.com/amazon-k8s-cni:v1.16.2
        ports:
        - {name: metrics, containerPort: 61678, hostPort: 61678}
        livenessProbe:
          exec: {command: [/app/grpc-health-probe, "-addr=:50051", -connect-timeout=5s, -rpc-timeout=5s]}
          initialDelaySeconds: 60
          timeoutSeconds: 10
        readinessProbe:
          exec: {command: [/app/grpc-health-probe, "-addr=:50051", -connect-timeout=5s, -rpc-timeout=5s]}
          initialDelaySeconds: 1
          timeoutSeconds: 10
        env:
        - {name: ADDITIONAL_ENI_TAGS, value: "{}"}
        - {name: AWS_VPC_CNI_NODE_PORT_SUPPORT, value: "true"}
        - {name: AWS_VPC_ENI_MTU, value: "9001"}
        - {name: WARM_ENI_TARGET, value: "1"}
        - {name: DISABLE_METRICS, value: "false"}
        - {name: MY_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: WARM_ENI_TARGET, value: "2"}
        resources:
          requests: {cpu: 25m}
        securityContext:
          capabilities:
            add: [NET_ADMIN, NET_RAW]
        volumeMounts:
        - {name: cni-bin-dir, mountPath: /host/opt/cni/bin}
        - {name: log-dir, mountPath: /host/var/log/aws-routed-eni}
        - {name: run-dir, mountPath: /var/run/aws-node}
      - name: aws-eks-nodeagent
        image: 602401143452.dkr.ecr.us-west-2.amazonaws.com/amazon/aws-network-policy-agent:v1.0.8
        args: [--enable-ipv6=false, --enable-network-policy=false, "--metrics-bind-addr=:8162", "--health-probe-bind-addr=:8163"]
        resources: {requests: {cpu: 25m}}
        securityContext: {capabilities: {add: [NET_ADMIN]}, privileged: true}
      hostNetwork: true
      priorityClassName: system-node-critical
      securityContext: {}
      serviceAccountName: aws-node
      terminationGracePeriodSeconds: 10
      tolerations:
      - operator: Exists
      volumes:
      - name: cni-bin-dir
        hostPath: {path: /opt/cni/bin}
      - name: log-dir
        hostPath: {path: /var/log/aws-routed-eni, type: DirectoryOrCreate}
      - name: run-dir
        hostPath: {path: /var/run/aws-node, type: DirectoryOrCreate}
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 10%
    type: RollingUpdate
