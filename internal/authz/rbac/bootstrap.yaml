# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The bootstrap roles of a standalone server. Names and rules match kube-apiserver's, limited to the resources that Pinnace serves.
# Roles that start with "pinnace:" are Pinnace's own. Each binding refers to the role of the same name.

clusterRoles:
- metadata: {name: cluster-admin}
  rules:
  - {apiGroups: ["*"], resources: ["*"], verbs: ["*"]}
  - {nonResourceURLs: ["*"], verbs: ["*"]}

# Roles that are bound to all users.
- metadata: {name: "system:public-info-viewer"}
  rules:
  - {nonResourceURLs: [/healthz, /livez, /readyz, /version, /version/], verbs: [get]}
- metadata: {name: "system:discovery"}
  rules:
  - {nonResourceURLs: [/api, /api/*, /apis, /apis/*, /healthz, /livez, /openapi, /openapi/*, /readyz, /version, /version/], verbs: [get]}
- metadata: {name: "system:basic-user"}
  rules:
  - {apiGroups: [authorization.k8s.io], resources: [selfsubjectaccessreviews, selfsubjectrulesreviews], verbs: [create]}
  - {apiGroups: [authentication.k8s.io], resources: [selfsubjectreviews], verbs: [create]}
- metadata: {name: "pinnace:trust-viewer"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [clustertrustbundles], verbs: [get, list, watch]}
  - {apiGroups: [pki.pinnace.dev], resources: [certificateauthorities], verbs: [get, list]}
  - {apiGroups: [pki.pinnace.dev], resources: [certificateauthorities/crl], verbs: [get]}

# User-facing roles, to bind in a namespace or cluster-wide. admin, edit and view aggregate the roles that have their label.
- metadata: {name: admin}
  aggregationRule: {clusterRoleSelectors: [{matchLabels: {rbac.authorization.k8s.io/aggregate-to-admin: "true"}}]}
- metadata: {name: edit, labels: {rbac.authorization.k8s.io/aggregate-to-admin: "true"}}
  aggregationRule: {clusterRoleSelectors: [{matchLabels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}}]}
- metadata: {name: view, labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}}
  aggregationRule: {clusterRoleSelectors: [{matchLabels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}}]}
- metadata: {name: "system:aggregate-to-admin", labels: {rbac.authorization.k8s.io/aggregate-to-admin: "true"}}
  rules:
  - {apiGroups: [authorization.k8s.io], resources: [localsubjectaccessreviews], verbs: [create]}
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings, roles]
    verbs: [create, delete, deletecollection, get, list, patch, update, watch]
- metadata: {name: "system:aggregate-to-edit", labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}}
  rules:
  - {apiGroups: [""], resources: [configmaps, serviceaccounts], verbs: [create, delete, deletecollection, patch, update]}
  - {apiGroups: [""], resources: [secrets], verbs: [create, delete, deletecollection, get, list, patch, update, watch]}
  - {apiGroups: ["", events.k8s.io], resources: [events], verbs: [create, delete, deletecollection, patch, update]}
  - {apiGroups: [apps], resources: [daemonsets], verbs: [create, delete, deletecollection, patch, update]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, delete, deletecollection, get, list, patch, update, watch]}
- metadata: {name: "system:aggregate-to-view", labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}}
  rules:
  - {apiGroups: [""], resources: [configmaps, namespaces, namespaces/status, serviceaccounts], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}  # for "kubectl describe daemonset"
  - {apiGroups: ["", events.k8s.io], resources: [events], verbs: [get, list, watch]}
  - {apiGroups: [apps], resources: [controllerrevisions, daemonsets, daemonsets/status], verbs: [get, list, watch]}

# Roles for other components.
- metadata: {name: "system:auth-delegator"}
  rules:
  - {apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}
  - {apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create]}
- metadata: {name: "system:monitoring"}
  rules:
  - nonResourceURLs: [/flagz, /healthz, /healthz/*, /livez, /livez/*, /metrics, /metrics/slis, /readyz, /readyz/*, /statusz]
    verbs: [get]

# Roles for requesting, approving, signing and revoking certificates. The first six apply to every signer.
- metadata: {name: "pinnace:certificate-requester"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get, list, watch]}
  - {apiGroups: [pki.pinnace.dev], resources: [certificateissuances], verbs: [create]}
- metadata: {name: "pinnace:certificate-approver"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [get, list, watch]}
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [get, patch, update]}
  - {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [approve]}
  - {apiGroups: [pki.pinnace.dev], resources: [certificaterevocations, issuedcertificates], verbs: [get, list, watch]}
- metadata: {name: "pinnace:certificate-signer"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [get, list, watch]}
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/status], verbs: [get, patch, update]}
  - {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [sign]}
- metadata: {name: "pinnace:certificate-revoker"}
  rules:
  - {apiGroups: [pki.pinnace.dev], resources: [certificaterevocations], verbs: [create, get, list]}
  - {apiGroups: [pki.pinnace.dev], resources: [issuedcertificates], verbs: [get, list]}
  - {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [revoke]}
- metadata: {name: "pinnace:enrollment-token-issuer"}
  rules:
  - {apiGroups: [pki.pinnace.dev], resources: [enrollmenttokens], verbs: [create, delete, get, list, watch]}
  - {apiGroups: [pki.pinnace.dev], resources: [certificateissuances], verbs: [create]}
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update]}
  - {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [approve]}
- metadata: {name: "pinnace:acme-credential-issuer"}
  rules:
  - {apiGroups: [pki.pinnace.dev], resources: [acmecredentials], verbs: [create, delete, get, list, patch, watch]}
  - {apiGroups: [pki.pinnace.dev], resources: [acmeaccounts], verbs: [delete, get, list, patch, watch]}
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update]}
  - {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [approve]}
- metadata: {name: "system:node-bootstrapper"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get, list, watch]}
- metadata: {name: "system:certificates.k8s.io:certificatesigningrequests:nodeclient"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/nodeclient], verbs: [create]}
- metadata: {name: "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/selfnodeclient], verbs: [create]}
- metadata: {name: "system:certificates.k8s.io:kube-apiserver-client-approver"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [kubernetes.io/kube-apiserver-client], verbs: [approve]}
- metadata: {name: "system:certificates.k8s.io:kube-apiserver-client-kubelet-approver"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [kubernetes.io/kube-apiserver-client-kubelet], verbs: [approve]}
- metadata: {name: "system:certificates.k8s.io:kubelet-serving-approver"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [kubernetes.io/kubelet-serving], verbs: [approve]}
- metadata: {name: "system:certificates.k8s.io:legacy-unknown-approver"}
  rules:
  - {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [kubernetes.io/legacy-unknown], verbs: [approve]}

clusterRoleBindings:
- metadata: {name: cluster-admin}
  subjects: [{kind: Group, name: "system:masters"}]
- metadata: {name: "system:monitoring"}
  subjects: [{kind: Group, name: "system:monitoring"}]
- metadata: {name: "system:discovery"}
  subjects: [{kind: Group, name: "system:authenticated"}]
- metadata: {name: "system:basic-user"}
  subjects: [{kind: Group, name: "system:authenticated"}]
- metadata: {name: "system:public-info-viewer"}
  subjects: [{kind: Group, name: "system:authenticated"}, {kind: Group, name: "system:unauthenticated"}]
- metadata: {name: "pinnace:trust-viewer"}
  subjects: [{kind: Group, name: "system:authenticated"}]
