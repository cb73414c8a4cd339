# One object of every stored kind. The tests compare objects whose names start with "fixture" field by field.
apiVersion: v1
kind: Namespace
metadata: {name: fixture, labels: {team: edge}, annotations: {note: "Grüße, 世界"}}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: fixture-pending}
spec:
  signerName: kubernetes.io/kube-apiserver-client
  usages: [digital signature, client auth]
  expirationSeconds: 3600
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITE1IUUNBUUF3RWpFUU1BNEdBMVVFQXd3SGNHVnVaR2x1WnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OQpBd0VIQTBJQUJGS3pEZnczakJBWU1OUi9QRXBRM1lZN0FIaEpHaEpnREp0QVJLZS9UNi9FWFNTOVVtZnFSMzBlCkdBL204N1E1OG9HQTR5R2ZGUDlZYVViaFhWMnhqOFdnQURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBa1cvOUEKbzlRMjZPZ29UR2I2TCtPTHJOVFlsUzk4WEpHOEQwQldwSkZDeVFJZ0xXd1JmdXFpcCtDOHBiaERsQXRRcXZCdwpSMU5TbVNhUTA1UzBwWitBdVVVPQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: fixture, namespace: fixture, finalizers: [example.com/keep]}
spec:
  selector:
    matchLabels: {app: agent}
  template:
    metadata:
      labels: {app: agent}
    spec:
      tolerations: [{operator: Exists}]
      volumes: [{name: cache, emptyDir: {sizeLimit: 1Gi}}]
      containers:
      - name: agent
        image: example.com/agent:v1
        ports: [{name: metrics, containerPort: 9100}]
        resources: {limits: {cpu: 250m, memory: 64Mi}}
        readinessProbe: {httpGet: {port: metrics}}
        volumeMounts: [{name: cache, mountPath: /cache}]
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: fixture, namespace: fixture}
revision: 3
data: {spec: {image: "example.com/agent:v1"}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: fixture, namespace: fixture}
spec: {holderIdentity: agent-1, leaseDurationSeconds: 15, renewTime: "2026-01-02T03:04:05.678901Z"}
---
apiVersion: v1
kind: Event
metadata: {name: fixture-core, namespace: fixture}
involvedObject: {apiVersion: apps/v1, kind: DaemonSet, name: fixture, namespace: fixture}
type: Normal
reason: Created
message: Created through the core group
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: fixture-events, namespace: fixture}
regarding: {apiVersion: apps/v1, kind: DaemonSet, name: fixture, namespace: fixture}
eventTime: "2026-01-02T03:04:05.678901Z"
reportingController: example.com/agent
reportingInstance: agent-1
type: Normal
action: Create
reason: Created
note: Created through events.k8s.io
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: fixture, namespace: fixture}
rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [get, update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: fixture, namespace: fixture}
roleRef: {kind: Role, name: fixture}
subjects: [{kind: User, name: operator}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: fixture}
rules: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: fixture}
roleRef: {kind: ClusterRole, name: fixture}
subjects: [{kind: Group, name: auditors}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: fixture, namespace: fixture}
data: {greeting: "Grüße"}
binaryData: {raw: AAH/}
---
apiVersion: v1
kind: Secret
metadata: {name: fixture, namespace: fixture}
immutable: true
stringData: {password: only-for-tests}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: fixture, namespace: fixture}
imagePullSecrets: [{name: registry}]
