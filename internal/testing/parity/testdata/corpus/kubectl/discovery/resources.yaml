shows: kubectl api-resources and api-versions for the served groups
rows: [client.kubectl, definition.apiversions]
report: 115
steps:
- name: "{says}"
  run: kubectl {args}
  for:
  - {says: resources, args: "api-resources | tr -s ' ' | grep -E '^(daemonsets|controllerrevisions|certificatesigningrequests|clustertrustbundles|namespaces|events|leases|configmaps|secrets) '"}
  - {says: resources wide, args: "api-resources -o wide | tr -s ' ' | grep -E '^(daemonsets|controllerrevisions|certificatesigningrequests|clustertrustbundles|namespaces|events|leases|configmaps|secrets) '"}
  - {says: resources of a group, args: "api-resources --api-group=certificates.k8s.io --no-headers | tr -s ' ' | grep -E '^certificatesigning'"}
  - {says: names in namespaces, args: "api-resources --namespaced=true --api-group=apps -o name | grep -E '^(daemonsets|controllerrevisions)'"}
  - {says: names outside of namespaces, args: "api-resources --namespaced=false -o name | grep -E '^(namespaces|certificatesigning)'"}
  - {says: names by verb, args: "api-resources --verbs=deletecollection,patch -o name | grep -E '^(daemonsets|controllerrevisions|namespaces|certificatesigning)'"}
  - {says: names by category, args: "api-resources --categories=all --api-group=apps -o name | grep daemonsets"}
  - {says: no resources of a category, args: "api-resources --categories=all --api-group=certificates.k8s.io -o name"}
  - {says: sorted by name, args: "api-resources --sort-by=name --api-group=apps -o name | grep -E '^(daemonsets|controllerrevisions)'"}
  - {says: versions, args: "api-versions | grep -xE 'v1|apps/v1|certificates.k8s.io/v1'"}
- name: "{args}"
  run: kubectl {args}
  for:
    args:
    - get daemonset -o name
    - get daemonsets.apps -o name
    - get daemonsets.v1.apps -o name
    - get ds.apps -o name
    - get daemonsets.extensions
    - get DaemonSet -o name
    - get csr/nope
    - get certificatesigningrequest nope
    - get certificatesigningrequests.certificates.k8s.io nope
    - get certificatesigningrequests.v1beta1.certificates.k8s.io nope
    - get controllerrevision nope
    - get namespace nope
