shows: webhook configurations in every representation, and as stored
rows: [webhook.read]
profile: custom-resources
steps:
- for:
  - {kind: MutatingWebhookConfiguration, plural: mutatingwebhookconfigurations}
  - {kind: ValidatingWebhookConfiguration, plural: validatingwebhookconfigurations}
  steps:
  - name: create a {kind}
    do: POST /apis/admissionregistration.k8s.io/v1/{plural}
    body: {base: webhooks, set: {/kind: "{kind}"}}
  - name: read {plural}{path} as {accept}
    for:
      path: ["/{id}", "?labelSelector=id%3D{id}"]
      accept: [json, protobuf, table]
    do: GET /apis/admissionregistration.k8s.io/v1/{plural}{path}
    accept: "{accept}"
  - name: the stored {kind}
    etcd: {get: "/registry/{plural}/{id}"}
  - name: explain {plural}
    run: kubectl explain {plural}.webhooks.clientConfig
- name: discovery
  run: "kubectl api-resources --no-headers -o wide --api-group=admissionregistration.k8s.io | grep webhook | tr -s ' '"
