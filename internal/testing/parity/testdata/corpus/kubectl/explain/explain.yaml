shows: kubectl explain
rows: [client.kubectl, definition.openapi]
report: [98, 115]
steps:
- name: explain {args}
  run: kubectl explain {args}
  for:
    args:
    - ds
    - daemonsets
    - daemonset.apps
    - ds.spec
    - ds.spec.updateStrategy
    - ds.spec.updateStrategy.rollingUpdate.maxSurge
    - ds.spec.selector
    - ds.status
    - ds.status.conditions
    - ds.metadata
    - ds.metadata.managedFields
    - ds.spec.template
    - ds.spec.template.spec
    - ds.spec.template.spec.containers
    - ds.spec.template.spec.containers.resources.limits
    - ds.spec.template.spec.volumes
    - ds.spec.template.spec.containers.livenessProbe.httpGet.port
    - ds.spec.template.spec.affinity.nodeAffinity
    - ds.spec.bogus
    - ds.spec.template.spec.containers.bogus
    - csr
    - certificatesigningrequests
    - csr.spec
    - csr.spec.request
    - csr.spec.usages
    - csr.spec.extra
    - csr.status
    - csr.status.conditions
    - csr.status.conditions.status
    - csr.spec.bogus
    - controllerrevisions
    - controllerrevision.data
    - ns
    - ns.spec.finalizers
    - ns.status
    - --api-version=apps/v1 ds
    - --api-version=apps/v1beta1 ds
    - --api-version=certificates.k8s.io/v1 csr
    - daemonsets --recursive
    - csr --recursive
    - ns --recursive
    - controllerrevisions --recursive
    - ds --output=plaintext-openapiv2
    - csr.spec --output=plaintext-openapiv2
    - controllerrevisions --recursive --output=plaintext-openapiv2
    - nothing
