# A continuous image puller with empty resources and user tolerations.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: continuous-image-puller
spec:
  selector: {matchLabels: {component: continuous-image-puller, app: jupyterhub, release: hub}}
  template:
    metadata:
      labels:
        component: continuous-image-puller
        app: jupyterhub
        release: hub
    spec:
      tolerations: [{effect: NoSchedule, key: hub.jupyter.org/dedicated, operator: Equal, value: user}, {effect: NoSchedule, key: hub.jupyter.org_dedicated, operator: Equal, value: user}]
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: hub.jupyter.org/node-purpose, operator: In, values: [user]}]}]}}}
      priorityClassName: hub-user-placeholder-priority
      terminationGracePeriodSeconds: 0
      automountServiceAccountToken: false
      initContainers: [{name: pull, image: "quay.io/jupyterhub/k8s-network-tools:3.2.1", command: [/bin/sh, -c, echo], resources: {limits: {}, requests: {}}}]
      containers: [{name: pause, image: "registry.k8s.io/pause:3.9", resources: {}, securityContext: {}}]
