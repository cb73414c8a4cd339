# A manifest with scheduling fields that DaemonSets rarely use.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: scheduler-extras
spec:
  selector:
    matchLabels:
      app: scheduler-extras
  template:
    metadata:
      labels:
        app: scheduler-extras
    spec:
      schedulerName: batch-scheduler
      preemptionPolicy: Never
      readinessGates: [{conditionType: example.com/ready}, {conditionType: "target-health.elbv2.k8s.aws/k8s-web"}]
      topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: scheduler-extras}}, matchLabelKeys: [pod-template-hash], nodeAffinityPolicy: Ignore, nodeTaintsPolicy: Honor}, {maxSkew: 2, minDomains: 3, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]
      schedulingGates: [{name: example.com/wait}]
      priorityClassName: high
      containers: [{name: c, image: "registry.example.com/app/c:1"}]
