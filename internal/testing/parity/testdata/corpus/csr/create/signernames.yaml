shows: signerName is a domain and a path, and has no default
rows: [csr.create, csr.signername]
report: 65
steps:
- name: create without a signer
  do: POST {csrs}
  body: {base: csr, remove: [/spec/signerName]}
- name: create for {says}
  for:
  - {says: an empty name, value: ""}
  - {says: null, value: null}
  - {says: the legacy signer, value: kubernetes.io/legacy-unknown}
  - {says: the API server's clients, value: kubernetes.io/kube-apiserver-client}
  - {says: the kubelet's clients, value: kubernetes.io/kube-apiserver-client-kubelet}
  - {says: the kubelet's servers, value: kubernetes.io/kubelet-serving}
  - {says: a signer of Kubernetes that is none, value: kubernetes.io/nonexistent}
  - {says: no path, value: example.com}
  - {says: an empty path, value: example.com/}
  - {says: an empty domain, value: /robot}
  - {says: two paths, value: example.com/a/b}
  - {says: a domain of one segment, value: example/robot}
  - {says: a domain with capitals, value: Example.com/robot}
  - {says: a path with capitals, value: example.com/Robot}
  - {says: an underscore, value: example.com/robot_1}
  - {says: an underscore in the domain, value: exam_ple.com/robot}
  - {says: a path with a point, value: example.com/ns.name}
  - {says: a path with two points, value: example.com/ns..name}
  - {says: a path that begins with a point, value: example.com/.name}
  - {says: a path that ends with a hyphen, value: example.com/name-}
  - {says: a domain that ends with a point, value: example.com./name}
  - {says: a star, value: example.com/*}
  - {says: a space, value: "example.com/a b"}
  - {says: an accent, value: "exämple.com/robot"}
  - {says: digits only, value: 10.0/1}
  - {says: a label of 63, value: "{repeat:63:a}.io/x"}
  - {says: a label of 64, value: "{repeat:64:a}.io/x"}
  - {says: a path of 253, value: "a.io/{repeat:253:b}"}
  - {says: a path of 254, value: "a.io/{repeat:254:b}"}
  - {says: "570 bytes", value: "{repeat:63:a}.{repeat:63:a}.{repeat:63:a}.{repeat:60:a}/{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:61:b}"}
  - {says: "571 bytes", value: "{repeat:63:a}.{repeat:63:a}.{repeat:63:a}.{repeat:61:a}/{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:61:b}"}
  - {says: "572 bytes", value: "{repeat:63:a}.{repeat:63:a}.{repeat:63:a}.{repeat:61:a}/{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:63:b}.{repeat:62:b}"}
  - {says: a domain of 254, value: "{repeat:63:a}.{repeat:63:a}.{repeat:63:a}.{repeat:62:a}/x"}
  - {says: a number, value: 5}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/signerName: "{value}"}}
