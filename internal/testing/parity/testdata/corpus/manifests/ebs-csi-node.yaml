# A block storage CSI node plugin with a registrar, a liveness probe and the plugins directory.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ebs-csi-node
spec:
  selector: {matchLabels: {app: ebs-csi-node, app.kubernetes.io/name: aws-ebs-csi-driver}}
  template:
    metadata:
      labels:
        app: ebs-csi-node
        app.kubernetes.io/name: aws-ebs-csi-driver
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate, auto, hybrid]}
              - {key: node.kubernetes.io/instance-type, operator: NotIn, values: [a1.medium, a1.large]}
      nodeSelector: {kubernetes.io/os: linux}
      hostNetwork: false
      serviceAccountName: ebs-csi-node-sa
      terminationGracePeriodSeconds: 30
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      securityContext: {fsGroup: 0, runAsGroup: 0, runAsNonRoot: false, runAsUser: 0}
      containers:
      - name: ebs-plugin
        image: public.ecr.aws/ebs-csi-driver/aws-ebs-csi-driver:v1.28.0
        args: [node, --endpoint=$(CSI_ENDPOINT), --logging-format=text, --v=2]
        env:
        - {name: CSI_ENDPOINT, value: unix:/csi/csi.sock}
        - {name: CSI_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        volumeMounts:
        - name: kubelet-dir
          mountPath: /var/lib/kubelet
          mountPropagation: Bidirectional
        - {name: plugin-dir, mountPath: /csi}
        - {name: device-dir, mountPath: /dev}
        ports: [{name: healthz, containerPort: 9808, protocol: TCP}]
        livenessProbe:
          httpGet: {path: /healthz, port: healthz}
          initialDelaySeconds: 10
          timeoutSeconds: 3
          periodSeconds: 10
          failureThreshold: 5
        resources:
          limits:
            memory: 256Mi
          requests: {cpu: 10m, memory: 40Mi}
        securityContext: {privileged: true, readOnlyRootFilesystem: true}
        lifecycle: {preStop: {exec: {command: [/bin/aws-ebs-csi-driver, pre-stop-hook]}}}
      - name: node-driver-registrar
        image: public.ecr.aws/eks-distro/kubernetes-csi/node-driver-registrar:v2.10.0
        args: [--csi-address=$(ADDRESS), --kubelet-registration-path=$(DRIVER_REG_SOCK_PATH), --v=2]
        env: [{name: ADDRESS, value: /csi/csi.sock}, {name: DRIVER_REG_SOCK_PATH, value: /var/lib/kubelet/plugins/ebs.csi.aws.com/csi.sock}]
        livenessProbe: {exec: {command: [/csi-node-driver-registrar, --kubelet-registration-path=$(DRIVER_REG_SOCK_PATH), --mode=kubelet-registration-probe]}, initialDelaySeconds: 30, timeoutSeconds: 15, periodSeconds: 90}
        volumeMounts: [{name: plugin-dir, mountPath: /csi}, {name: registration-dir, mountPath: /registration}, {name: probe-dir, mountPath: /var/lib/kubelet/plugins/ebs.csi.aws.com/}]
      - {name: liveness-probe, image: "public.ecr.aws/eks-distro/kubernetes-csi/livenessprobe:v2.12.0", args: [--csi-address=/csi/csi.sock], volumeMounts: [{name: plugin-dir, mountPath: /csi}], securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}}
      volumes:
      - name: kubelet-dir
        hostPath: {path: /var/lib/kubelet, type: Directory}
      - name: plugin-dir
        hostPath: {path: /var/lib/kubelet/plugins/ebs.csi.aws.com/, type: DirectoryOrCreate}
      - name: registration-dir
        hostPath: {path: /var/lib/kubelet/plugins_registry/, type: Directory}
      - name: device-dir
        hostPath: {path: /dev, type: Directory}
      - {name: probe-dir, emptyDir: {}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: "10%"}}
