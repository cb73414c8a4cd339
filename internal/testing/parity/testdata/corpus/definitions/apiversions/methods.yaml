shows: unsupported methods on discovery documents and collections
rows: [definition.apiversions]
report: 101
steps:
- name: HEAD {path}
  for: {path: [/api, /apis, /apis/apps, /apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: HEAD {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: OPTIONS {path}
  for: {path: [/api, /apis, /apis/apps, /apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: OPTIONS {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: POST {path}
  for: {path: [/api, /apis, /apis/apps, /apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: POST {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: PUT {path}
  for: {path: [/apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: PUT {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: PATCH {path}
  for: {path: [/apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: PATCH {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: DELETE {path}
  for: {path: [/apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: DELETE {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: FROB {path}
  for: {path: [/apis/apps/v1, /apis/certificates.k8s.io/v1, /version, "{daemonsets}", "{all-daemonsets}?labelSelector=none", "{csrs}?labelSelector=none", "{daemonsets}/none", "{daemonsets}/none/status", "{csrs}/none", "{csrs}/none/approval"]}
  do: FROB {path}
  only: [/kind, /apiVersion, /code, /reason, /message, /details, /groups, /versions, /items]
- name: a body of {says}
  for:
  - {says: certificates v1beta1 to v1, to: "{csrs}", body: {apiVersion: certificates.k8s.io/v1beta1, kind: CertificateSigningRequest, metadata: {name: "{id}"}}}
  - {says: certificates v1 to v1beta1, to: /apis/certificates.k8s.io/v1beta1/certificatesigningrequests, body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest}}
  - {says: certificates v1alpha1 to v1, to: "{csrs}", body: {apiVersion: certificates.k8s.io/v1alpha1, kind: CertificateSigningRequest, metadata: {name: "{id}"}}}
  - {says: apps v1 to v1beta2, to: "/apis/apps/v1beta2/namespaces/{ns}/daemonsets", body: {}}
  - {says: extensions v1beta1 to apps v1, to: "{daemonsets}", body: {apiVersion: extensions/v1beta1, kind: DaemonSet, metadata: {name: x}}}
  - {says: apps v1beta2 to v1, to: "{daemonsets}", body: {apiVersion: apps/v1beta2, kind: DaemonSet, metadata: {name: x}}}
  - {says: apps v1beta1 to v1, to: "{daemonsets}", body: {apiVersion: apps/v1beta1, kind: DaemonSet, metadata: {name: x}}}
  - {says: apps v9 to v1, to: "{daemonsets}", body: {apiVersion: apps/v9, kind: DaemonSet, metadata: {name: x}}}
  - {says: an internal version, to: "{daemonsets}", body: {apiVersion: apps/__internal, kind: DaemonSet, metadata: {name: x}}}
  - {says: a Deployment, to: "{daemonsets}", body: {apiVersion: apps/v1, kind: Deployment, metadata: {name: x}}}
  - {says: a Pod, to: "{daemonsets}", body: {apiVersion: v1, kind: Pod, metadata: {name: x}}}
  do: POST {to}
  body: "{body}"
