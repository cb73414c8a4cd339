# The rows of the parity report, by section.
- section: CertificateSigningRequest
  rows:
    csr.create: create
    csr.read: read
    csr.replace: replace
    csr.patch: patch
    csr.delete: delete
    csr.list: list
    csr.deletecollection: delete collection
    csr.watch: watch, by parameter and by the legacy paths
    csr.status: status, read, replace, patch
    csr.approval: approval, read, replace, patch
    csr.spec: validation of spec, immutable after creation
    csr.request: "validation of spec.request: PEM, PKCS#10, signature"
    csr.signername: validation of spec.signerName, and its field selector
    csr.expiration: validation of spec.expirationSeconds
    csr.usages: validation of spec.usages
    csr.identity: username, uid, groups, extra of the requester
    csr.conditions: validation of status.conditions
    csr.certificate: validation of status.certificate
    csr.permissions: permissions to approve, sign and request
    csr.columns: columns
- section: ClusterTrustBundle
  rows:
    bundle.create: create, with validation of the name and the trust anchors
    bundle.update: replace, patch and apply
    bundle.read: read, list and watch, with the field selector and columns
    bundle.delete: delete and delete collection
    bundle.stored: stored keys and bytes
    bundle.attest: permission to attest
- section: DaemonSet
  rows:
    daemonset.create: create
    daemonset.read: read
    daemonset.replace: replace
    daemonset.patch: patch
    daemonset.delete: delete
    daemonset.list: list, in one or all namespaces
    daemonset.deletecollection: delete collection
    daemonset.watch: watch, by parameter and by the legacy paths
    daemonset.status: status, read, replace, patch
    daemonset.defaults: defaults of spec fields
    daemonset.selector: validation of spec.selector
    daemonset.strategy: validation of spec.updateStrategy
    daemonset.spec: validation of other spec fields
    daemonset.generation: generation and template generation
    daemonset.template.defaults: defaults of the pod template
    daemonset.template.rules: validation of the pod template
    daemonset.template.warnings: warnings about the pod template
    daemonset.template.disabled: fields of the pod template that are dropped
    daemonset.manifests: realistic manifests
    daemonset.columns: columns
    controllerrevision: ControllerRevision, every operation
- section: Namespace
  rows:
    namespace.create: create
    namespace.read: read
    namespace.replace: replace
    namespace.patch: patch
    namespace.delete: delete, in two steps
    namespace.list: list, and its field selectors
    namespace.watch: watch, by parameter and by the legacy paths
    namespace.status: status, read, replace, patch
    namespace.finalize: finalize
    namespace.columns: columns
- section: Event (core and events.k8s.io)
  rows:
    event.create: create, by POST and by PUT
    event.read: read
    event.replace: replace
    event.patch: patch
    event.delete: delete
    event.list: list, in one or all namespaces, with field selectors
    event.deletecollection: delete collection
    event.watch: watch, without a watch cache
    event.rules: validation of the core group
    event.newrules: validation of events.k8s.io
    event.groups: one object in two groups
    event.columns: columns
- section: Lease
  rows:
    lease.create: create, by POST and by PUT
    lease.read: read
    lease.replace: replace
    lease.patch: patch
    lease.delete: delete
    lease.list: list, in one or all namespaces
    lease.deletecollection: delete collection
    lease.watch: watch, by parameter and by the legacy paths
    lease.rules: validation of spec
    lease.columns: columns
- section: ConfigMap and Secret
  rows:
    data.create: create, with validation
    data.read: read, list and columns
    data.update: replace and patch
    data.delete: delete and delete collection
    data.watch: watch
    data.immutable: immutable objects
    secret.types: Secret types
    secret.stringdata: stringData
- section: Identity and permissions
  rows:
    authentication.selfsubjectreview: SelfSubjectReview
    authentication.tokenreview: TokenReview
    authorization.subjectaccessreview: SubjectAccessReview, Self…, Local…
    authorization.selfsubjectrulesreview: SelfSubjectRulesReview
    authorization.escalation: escalate and bind permissions
    authorization.signers: permissions to approve, sign and request
- section: RBAC
  rows:
    rbac.create: create, by POST and by PUT
    rbac.read: read
    rbac.replace: replace
    rbac.patch: patch
    rbac.delete: delete
    rbac.list: list, in one or all namespaces
    rbac.deletecollection: delete collection
    rbac.watch: watch, by parameter and by the legacy paths
    rbac.defaults: defaults
    rbac.rules: validation of policy rules
    rbac.aggregation: validation of aggregationRule
    rbac.bindings: validation of roleRef and of subjects
    rbac.columns: columns
- section: Parameters
  rows:
    parameter.pretty: pretty
    parameter.dryrun: dryRun
    parameter.fieldmanager: fieldManager
    parameter.fieldvalidation: fieldValidation
    parameter.force: force
    parameter.selectors: labelSelector, fieldSelector
    parameter.limit: limit, continue
    parameter.resourceversion: resourceVersion, resourceVersionMatch
    parameter.watch: watch, allowWatchBookmarks, timeoutSeconds, sendInitialEvents
    parameter.shardselector: shardSelector
    parameter.delete: gracePeriodSeconds, propagationPolicy, orphanDependents
    parameter.ignorestorereaderror: ignoreStoreReadErrorWithClusterBreakingPotential
    patch.json: JSON Patch
    patch.merge: merge patch
    patch.strategic: strategic merge patch
    patch.apply: apply, and ownership
    content.in: request content types
    content.out: response content types, gzip
    content.table: as Table, as PartialObjectMetadata
- section: Custom resources
  rows:
    crd.definition: CustomResourceDefinition, validation, status and deletion
    crd.published: discovery, OpenAPI and kubectl explain
    customresource.write: custom resources, validation, CEL, patches and subresources
    customresource.read: custom resources, lists, watches, tables and versions
- section: Optional kinds
  rows:
    serviceaccount.write: ServiceAccount, create, replace, patch and delete
    serviceaccount.read: ServiceAccount, representations and stored bytes
    webhook.write: webhook configurations, defaults, validation and warnings
    webhook.read: webhook configurations, representations and stored bytes
    webhook.admission: selection of webhooks for a request
- section: Definitions
  rows:
    definition.apiversions: APIVersions, discovery
    definition.fieldselectorrequirement: FieldSelectorRequirement
    definition.fieldsv1: FieldsV1, managedFields
    definition.quantity: Quantity
    definition.meta: ObjectMeta, ListMeta, Status, WatchEvent
    definition.deleteoptions: DeleteOptions
    definition.openapi: OpenAPI v2, v3
- section: Kinds of test servers
  rows:
    testkinds.writes: create, update, status, delete
    testkinds.subresources: scale, binding, eviction, token
    testkinds.admission: default admission plugins
- section: Clients
  rows:
    client.kubectl: kubectl
