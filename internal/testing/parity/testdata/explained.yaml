# Known differences from kube-apiserver. A test checks that docs/development/parity.md lists the same entries.
# Explanation in compare.go describes the fields.
- id: go-type-names
  paths: [/message, /details/causes/0/message]
  rewrite: {from: '\((\*?)(admissionregistration|apps|authentication|authorization|certificates|coordination|core|rbac)\.', to: '(${1}v1.'}
  reason: Some messages print the Go type of the internal version, which in Pinnace is v1.
  better: The message names a version that clients know. The status code and reason are the same.
- id: bundle-type-name
  scenarios: parameters/content-in/kinds
  paths: [/message]
  rewrite: {from: '\(\w+\.ClusterTrustBundle\) to \(\w+\.', to: '(v1.ClusterTrustBundle) to (v1.'}
  reason: A v1beta1 ClusterTrustBundle has the Go type of v1 in Pinnace, and a message about a wrong kind prints that type.
  better: The status code and reason are the same.
- id: kinds-not-served
  paths: [/message, /details/causes/0/message]
  theirs: ': unknown conversion"?$'
  ours: ' is registered for version .* in scheme '
  rewrite:
    from: '(?:converting \(\w+\.|no kind \\?")(Deployment|Pod|List|Namespace|DaemonSet)(?:\) to \([a-zA-Z.]+\): unknown conversion|\\?" is registered for version [^ ]+ in scheme [^ ]+:\d+\\?")("?)$'
    to: no $1 here$2
  reason: The request body has a kind that only kube-apiserver serves.
  better: The message says that the kind is not registered. The status code and reason are the same.
- id: privileged-remedy
  paths: [header Warning]
  rewrite: {from: '\n?Warning: 299 - "to allow privileged and host process containers, start Pinnace with --allow-privileged"', to: ''}
  reason: The refusal of a privileged container has a warning that names the flag.
  better: Users learn what the cluster policy is. The status code and body are the same.
- id: shard-selector-status
  scenarios: parameters/shardselector/*
  paths: [code, "(/object)?/code", "(/object)?/reason"]
  theirs: "^500$|not there"
  ours: "^400$|^\"BadRequest\"$"
  reason: A malformed shardSelector gets 400. kube-apiserver returns 500 with the same message.
  better: Clients do not retry, and server error alerts do not fire.
- id: wide-requests
  paths: [".*/columnDefinitions/[678]", ".*/rows/\\d+/cells/[678]"]
  theirs: '^<not there>$'
  ours: '"priority": ?1|^"(<none>|CN=|[^"]*=|\d{4}-|<time>|[a-z0-9.-]+\.|system:)'
  reason: CSR tables have extra wide columns for the subject, SANs and certificate expiry.
  better: Approvers can inspect a CSR without openssl. The default columns are the same.
- id: wide-requests-printed
  exchanges: "*wide"
  paths: [text]
  rewrite: {from: '(  CONDITION|  Pending) +\S.*', to: $1}
  reason: kubectl get csr -o wide prints the extra columns.
  better: Same as wide-requests.
- id: openapi-key-order
  scenarios: definitions/openapi/documents
  exchanges: OpenAPI v2
  paths: ['.*/x-kubernetes-group-version-kind \(order of fields\)']
  theirs: '^group kind version$'
  ours: '^group version kind$'
  reason: In OpenAPI v2, kube-apiserver sorts the keys of an operation's x-kubernetes-group-version-kind.
  better: None for a JSON parser. The keys and values are the same.
- id: unreadable-roles
  scenarios: rbac/delete/unreadable
  exchanges: delete it by force
  paths: [code, /code, /status, /message, /reason, "/details(/.*)?"]
  theirs: '^500$|^"Failure"$|no unsafe deleter provided|^"InternalError"$|^<not there>$'
  ours: '^200$|^"Success"$|^<not there>$|^"(bad|Role|roles|rbac.authorization.k8s.io)"$|^"<uid'
  reason: Pinnace supports unsafe deletion of corrupt roles and bindings. kube-apiserver returns 500.
  better: A corrupt role, which breaks role lists and the authorizer, can be removed without etcd access.
- id: unchanged-extensions
  scenarios: definitions/fieldsv1/later
  exchanges: "*extensions/v1beta1"
  paths: [/metadata/resourceVersion]
  theirs: '^"<rv 21>"$'
  ours: '^"<rv 9>"$'
  reason: kube-apiserver stores a no-op DaemonSet patch to extensions/v1beta1, because conversion duplicates the template generation.
  better: Pinnace writes nothing and sends no watch event.
- id: trust-viewer
  scenarios: authorization/selfsubjectrulesreview/*
  paths: ['/status/resourceRules/\d+']
  theirs: '^<not there>$'
  ours: '"(clustertrustbundles|certificateauthorities(/crl)?)"'
  reason: In standalone mode, every authenticated user may read trust bundles, CertificateAuthorities and CRLs.
  better: Clients can verify their peers without a role binding.
- id: versions-behind
  modes: [takeover, renamed]
  paths: [header Content-Type, format, text, "", code, failure]
  theirs: '^Content-Type: application/json$|^json$|^$|"message": "the server could not find the requested resource"'
  ours: '^Content-Type: text/plain; charset=utf-8$|^text$|^404 page not found\n$|^<not there>$'
  reason: In aggregated mode, the host kube-apiserver handles paths of versions that have no APIService.
  better: The 404 response is plain text, as for any API that the cluster lacks.
- id: renamed-hash
  modes: [renamed]
  paths: [".*/storageVersionHash"]
  theirs: '^"[A-Za-z0-9+/]{11}="$'
  ours: '^"[A-Za-z0-9+/]{11}="$'
  reason: storageVersionHash depends on the group name.
  better: Storage migration treats the renamed kind as a separate kind.
- id: renamed-quotes
  modes: [renamed]
  paths: [/message]
  rewrite: {from: ' \(.* \.\.\.\)"$', to: '"'}
  reason: Some messages quote the start of the body, which contains the longer group name.
  better: The text before the quotation is the same.
- id: renamed-sizes
  modes: [renamed]
  scenarios: parameters/content-in/sizes
  paths: [/message]
  rewrite: {from: 'larger than max \(\d+', to: larger than max}
  reason: The longer group name adds bytes to the stored object, and the error reports its size.
  better: The size limit is the same.
- id: renamed-only-stored
  modes: [renamed]
  paths: [only stored]
  theirs: '^false$'
  ours: '^true$'
  reason: Without projection, a renamed DaemonSet gets a warning, and conditions that say so until another controller writes its status.
  better: Deployment tools do not report a success for a DaemonSet that runs no pods.
- id: renamed-conditions-owner
  modes: [renamed]
  paths: ['.*/fieldsV1/f:status/f:conditions/\.', /message, /details/causes/0/message]
  rewrite: {from: '^\{\}$|^<not there>$|(f:conditions\\+":\{)\\+"\.\\+":\{\},', to: '${1}'}
  reason: That DaemonSet already has a list of conditions, so the first client that adds one does not own the list.
  better: The client owns the same conditions.
- id: renamed-short-names
  modes: [renamed]
  paths: [".*/shortNames/0"]
  rewrite: {from: '^"p(ds|csr)"$', to: '"$1"'}
  reason: Renamed groups have the short names pds and pcsr.
  better: ds and csr keep referring to the cluster's own kinds, with no ambiguity warning.
