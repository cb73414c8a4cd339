# A manifest exported with kubectl get -o yaml, including server-set fields, defaults and status.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  annotations:
    deprecated.daemonset.template.generation: "7"
  creationTimestamp: "2021-03-04T05:06:07Z"
  generation: 7
  labels:
    app: old-fields-kept
  name: old-fields-kept
  selfLink: /apis/apps/v1/namespaces/default/daemonsets/old-fields-kept
  uid: 6f1a0e0a-2a1b-4c57-9f52-5e7d6a6f0b1c
spec:
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: old-fields-kept
  template:
    metadata:
      creationTimestamp: null
      labels:
        app: old-fields-kept
    spec:
      containers:
      - image: registry.example.com/app/c:1
        imagePullPolicy: IfNotPresent
        name: c
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
  updateStrategy:
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
    type: RollingUpdate
status:
  currentNumberScheduled: 3
  desiredNumberScheduled: 3
  numberAvailable: 3
  numberMisscheduled: 0
  numberReady: 3
  observedGeneration: 7
  updatedNumberScheduled: 3
