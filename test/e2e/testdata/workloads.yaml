# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: Deployment
metadata: {name: good}
spec:
  replicas: 1
  selector: {matchLabels: {workload: good}}
  template:
    metadata: {labels: {workload: good}}
    spec:
      containers:
      - name: app
        image: "pinnace-mtls:dev"
        args: [serve, ":8443"]
        env: [{name: PEER_ID, value: unused}]
        ports: [{containerPort: 9443, hostPort: 9443}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: quota, namespace: limited}
spec:
  replicas: 3
  selector: {matchLabels: {workload: quota}}
  template:
    metadata: {labels: {workload: quota}}
    spec:
      containers:
      - name: app
        image: "pinnace-mtls:dev"
        args: [serve, ":8443"]
        env: [{name: PEER_ID, value: unused}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: no-account}
spec:
  replicas: 1
  selector: {matchLabels: {workload: no-account}}
  template:
    metadata: {labels: {workload: no-account}}
    spec:
      containers:
      - name: app
        image: "pinnace-mtls:dev"
        args: [serve, ":8443"]
        env: [{name: PEER_ID, value: unused}]
      serviceAccountName: missing
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: apart}
spec:
  replicas: 2
  selector: {matchLabels: {workload: apart}}
  template:
    metadata: {labels: {workload: apart}}
    spec:
      containers:
      - name: app
        image: "pinnace-mtls:dev"
        args: [serve, ":8443"]
        env: [{name: PEER_ID, value: unused}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {workload: apart}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: surge}
spec:
  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {workload: surge}}
  template:
    metadata: {labels: {workload: surge}}
    spec:
      containers:
      - name: app
        image: "pinnace-mtls:dev"
        args: [serve, ":8443"]
        env: [{name: PEER_ID, value: unused}]
        ports: [{containerPort: 8443, hostPort: 8443}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: claim, labels: {workload: claim}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
apiVersion: v1
kind: Pod
metadata: {name: no-claim, labels: {workload: no-claim}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: missing}}]
---
apiVersion: v1
kind: Pod
metadata: {name: no-configmap, labels: {workload: no-configmap}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, configMap: {name: missing}}]
---
apiVersion: v1
kind: Pod
metadata: {name: no-secret, labels: {workload: no-secret}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    envFrom: [{secretRef: {name: missing}}]
---
apiVersion: v1
kind: Pod
metadata: {name: huge, labels: {workload: huge}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    resources: {requests: {cpu: 500}}
---
apiVersion: v1
kind: Pod
metadata: {name: image, labels: {workload: image}}
spec:
  containers:
  - name: app
    image: "repo/app:"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
---
apiVersion: v1
kind: Pod
metadata: {name: root, labels: {workload: root}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  securityContext: {runAsNonRoot: true, runAsUser: 0}
---
apiVersion: v1
kind: Pod
metadata: {name: sysctl, labels: {workload: sysctl}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  securityContext: {sysctls: [{name: net.core.somaxconn, value: "1024"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: subpath, labels: {workload: subpath}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}, {name: UP, value: ..}]
    volumeMounts: [{name: data, mountPath: /data, subPathExpr: $(UP)}]
  volumes: [{name: data, emptyDir: {}}]
---
apiVersion: v1
kind: Pod
metadata: {name: no-bundle, labels: {workload: no-bundle}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, projected: {sources: [{clusterTrustBundle: {name: missing, path: ca.crt}}]}}]
---
apiVersion: v1
kind: Pod
metadata: {name: deadline, labels: {workload: deadline}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  activeDeadlineSeconds: 20
---
apiVersion: v1
kind: Pod
metadata: {name: windows, labels: {workload: windows}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  os: {name: windows}
---
apiVersion: v1
kind: Pod
metadata: {name: unmounted, labels: {workload: unmounted}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  volumes: [{name: data, secret: {secretName: missing}}]
---
apiVersion: v1
kind: Pod
metadata: {name: beta-label, labels: {workload: beta-label}}
spec:
  containers:
  - name: app
    image: "pinnace-mtls:dev"
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
  nodeSelector: {beta.kubernetes.io/os: linux}
