shows: built-in Secret types require certain keys, and the type is immutable
rows: [secret.types]
steps:
- for: {type: [tls, dockercfg, dockerconfigjson, basic-auth, ssh-auth, service-account-token]}
  steps:
  - name: create {type} with {says}
    for:
    - {says: no keys, data: {}}
    - {says: invalid values, data: {tls.crt: x, .dockercfg: x, .dockerconfigjson: "[]", ssh-privatekey: ""}}
    - {says: all keys, data: {tls.crt: x, tls.key: x, .dockercfg: "null", .dockerconfigjson: "null", password: "", ssh-privatekey: x}}
    do: POST {secrets}
    body: {base: secret, set: {/metadata/name: "{type}", /type: "kubernetes.io/{type}", /stringData: "{data}"}}
- name: patch {says}
  for:
  - {says: another type, patch: {type: example.com/other}}
  - {says: no type, patch: {type: null}}
  - {says: a request as the certificate, patch: {data: {tls.crt: "{b64:robot.csr.pem}"}}}
  - {says: no key, patch: {data: {tls.key: null}}}
  do: PATCH {secrets}/tls
  type: merge
  body: "{patch}"
