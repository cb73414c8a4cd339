shows: the name of a bundle starts with its signer's name
rows: [bundle.create]
steps:
- name: create with {says}
  for:
  - {says: no signer, name: "{id}", signer: ""}
  - {says: a name that is taken, name: "{id}", signer: ""}
  - {says: a colon and no signer, name: "example.com:robot:{id}", signer: ""}
  - {says: the signer's prefix, name: "example.com:robot:{id}", signer: example.com/robot}
  - {says: another signer's prefix, name: "example.com:other:{id}", signer: example.com/robot}
  - {says: only the prefix, name: "example.com:robot:", signer: example.com/robot}
  - {says: a colon after the prefix, name: "example.com:robot:a:{id}", signer: example.com/robot}
  - {says: an invalid signer, name: "robot:{id}", signer: robot}
  - {says: a wildcard signer, name: "example.com:*:{id}", signer: example.com/*}
  - {says: no name, name: "", signer: example.com/robot}
  do: POST {bundles}
  body: {base: clustertrustbundle, set: {/metadata/name: "{name}", /spec/signerName: "{signer}"}}
- name: create with a generated name
  do: POST {bundles}
  body: {base: clustertrustbundle, remove: [/metadata/name], set: {/metadata/generateName: "example.com:robot:{id}-", /spec/signerName: example.com/robot}}
- name: create with a body of {version}
  for: {version: [v1alpha1, v1beta1, v2, __internal]}
  do: POST {bundles}
  body: {base: clustertrustbundle, set: {/apiVersion: "certificates.k8s.io/{version}", /metadata/name: "{id}{case}"}}
