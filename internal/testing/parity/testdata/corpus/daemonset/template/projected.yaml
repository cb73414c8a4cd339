shows: validation of projected volumes
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "{says}"
  for:
  - {says: no sources, value: {sources: []}}
  - {says: null sources, value: {}}
  - {says: a mode too big, value: {defaultMode: 01000, sources: []}}
  - {says: an empty source, value: {sources: [{}]}}
  - {says: two kinds in a source, value: {sources: [{secret: {name: a}, configMap: {name: b}}]}}
  - {says: a secret and a configMap, value: {sources: [{secret: {name: a, optional: true, items: [{key: k, path: p}]}}, {configMap: {name: b}}]}}
  - {says: a secret without name, value: {sources: [{secret: {}}]}}
  - {says: a configMap with a bad item, value: {sources: [{configMap: {items: [{key: k, path: ../p}]}}]}}
  - {says: the same path in two sources, value: {sources: [{secret: {name: a, items: [{key: k, path: p}]}}, {configMap: {name: b, items: [{key: k, path: p}]}}, {downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.name}}]}}]}}
  - {says: a downwardAPI, value: {sources: [{downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.labels}}]}}]}}
  - {says: a bad downwardAPI, value: {sources: [{downwardAPI: {items: [{path: "", fieldRef: {fieldPath: spec.x}}]}}]}}
  - {says: a token, value: {sources: [{serviceAccountToken: {path: t, audience: a, expirationSeconds: 600}}]}}
  - {says: a token for too short, value: {sources: [{serviceAccountToken: {path: t, expirationSeconds: 599}}]}}
  - {says: a token for 2^32 seconds, value: {sources: [{serviceAccountToken: {path: t, expirationSeconds: 4294967296}}]}}
  - {says: a token for too long, value: {sources: [{serviceAccountToken: {path: t, expirationSeconds: 4294967297}}]}}
  - {says: a token without path, value: {sources: [{serviceAccountToken: {path: ""}}]}}
  - {says: a token with an absolute path, value: {sources: [{serviceAccountToken: {path: /t}}]}}
  - {says: a token with two dots, value: {sources: [{serviceAccountToken: {path: ../t}}]}}
  - {says: a bundle by name, value: {sources: [{clusterTrustBundle: {name: a, path: p, optional: true}}]}}
  - {says: a bundle by signer, value: {sources: [{clusterTrustBundle: {signerName: a.b/c, path: p, labelSelector: {matchLabels: {a: b}}}}]}}
  - {says: a bundle by name and signer, value: {sources: [{clusterTrustBundle: {name: a, signerName: a.b/c, path: p}}]}}
  - {says: a bundle by nothing, value: {sources: [{clusterTrustBundle: {path: p}}]}}
  - {says: a bundle of an empty name, value: {sources: [{clusterTrustBundle: {name: "", path: p}}]}}
  - {says: a bundle of a bad name, value: {sources: [{clusterTrustBundle: {name: A_, path: p}}]}}
  - {says: "a bundle of a name with a signer's prefix", value: {sources: [{clusterTrustBundle: {name: "a.b:c:d", path: p}}]}}
  - {says: a bundle by name with a selector, value: {sources: [{clusterTrustBundle: {name: a, path: p, labelSelector: {}}}]}}
  - {says: a bundle of an empty signer, value: {sources: [{clusterTrustBundle: {signerName: "", path: p}}]}}
  - {says: a bundle of a bad signer and a bad selector, value: {sources: [{clusterTrustBundle: {signerName: a, path: p, labelSelector: {matchLabels: {a: "b c"}}}}]}}
  - {says: a bundle without path, value: {sources: [{clusterTrustBundle: {name: a, path: ""}}]}}
  - {says: two bundles at a path, value: {sources: [{clusterTrustBundle: {name: a, path: p}}, {clusterTrustBundle: {name: b, path: p}}]}}
  - {says: a certificate, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, credentialBundlePath: p}}]}}
  - {says: a certificate in two files, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: RSA3072, keyPath: k, certificateChainPath: c, maxExpirationSeconds: 3600, userAnnotations: {a.b/c: d}}}]}}
  - {says: a certificate of nothing, value: {sources: [{podCertificate: {signerName: "", keyType: ""}}]}}
  - {says: a certificate of another key type, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: RSA2048, keyPath: k}}]}}
  - {says: a certificate for too short, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k, maxExpirationSeconds: 3599}}]}}
  - {says: a certificate for too long, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k, maxExpirationSeconds: 7862401}}]}}
  - {says: a certificate of a signer of Kubernetes for too long, value: {sources: [{podCertificate: {signerName: kubernetes.io/c, keyType: ED25519, keyPath: k, maxExpirationSeconds: 86401}}]}}
  - {says: a certificate with the same path twice, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k, certificateChainPath: k}}]}}
  - {says: a certificate with bad paths, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: /k, certificateChainPath: ../c, credentialBundlePath: ..b}}]}}
  - {says: a certificate with bad annotations, value: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k, userAnnotations: {a: b}}}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, projected: "{value}"}]}}
