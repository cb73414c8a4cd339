shows: kubectl creates, prints and reconciles roles and bindings
rows: [rbac.create, rbac.columns]
steps:
- name: kubectl create {what}
  for:
  - {what: role, args: "role reader --verb=get,list --resource=daemonsets.apps --resource-name=x"}
  - {what: clusterrole, args: "clusterrole {id} --verb=get --non-resource-url=/healthz"}
  - {what: an aggregated clusterrole, args: 'clusterrole {id}-all --aggregation-rule="id={id}"'}
  - {what: rolebinding, args: "rolebinding readers --role=reader --user=ada --group=devs --serviceaccount={ns}:robot"}
  - {what: clusterrolebinding, args: "clusterrolebinding {id} --clusterrole={id} --user=ada"}
  - {what: a rolebinding to nothing, args: "rolebinding nothing --user=ada"}
  - {what: a role for nothing, args: "role nothing --verb=get"}
  run: kubectl create {args}
- name: kubectl get {what}
  for:
    what: ["roles", "rolebindings", "rolebindings -o wide", "rolebinding readers -o name", "clusterrole {id}", "clusterrolebinding {id}", "clusterrolebinding {id} -o wide"]
  run: kubectl get {what}
- name: kubectl describe {what}
  for:
    what: ["role reader", "rolebinding readers", "clusterrole {id}", "clusterrolebinding {id}"]
  run: kubectl describe {what}
- name: kubectl set subject
  run: kubectl set subject rolebinding readers --user=carl
- name: kubectl auth reconcile
  run: kubectl auth reconcile -f -
  stdin: |
    apiVersion: v1
    kind: List
    items:
    - apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata: {name: reader, namespace: "{ns}"}
      rules: [{verbs: [watch], apiGroups: [apps], resources: [daemonsets]}]
    - apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: readers, namespace: "{ns}"}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]
- name: what came of it
  run: kubectl get role/reader rolebinding/readers -o jsonpath='{range .items[*]}{.rules}{.roleRef}{.subjects}{"\n"}{end}'
- name: kubectl delete {what}
  for:
    what: ["role reader", "clusterrole {id} {id}-all", "clusterrolebinding {id}"]
  run: kubectl delete {what}
