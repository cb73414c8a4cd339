shows: a webhook applies to the requests that it selects, except reviews and webhook configurations
rows: [webhook.admission]
profile: custom-resources
steps:
- for:
  - {kind: MutatingWebhookConfiguration, plural: mutatingwebhookconfigurations}
  - {kind: ValidatingWebhookConfiguration, plural: validatingwebhookconfigurations}
  steps:
  # The condition always fails, which rejects a selected request without a call.
  - name: create a {kind}
    do: POST /apis/admissionregistration.k8s.io/v1/{plural}
    body:
      base: webhooks
      set:
        /kind: "{kind}"
        /webhooks/0/rules/0: {operations: [CREATE], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"]}
        /webhooks/0/objectSelector: {matchLabels: {selected-by: "{id}"}}
        /webhooks/0/matchConditions: [{name: a, expression: "object.missing == 1"}]
  - do: POST {configmaps}?dryRun=All
    body: {base: configmap, set: {/metadata/labels: {selected-by: "{id}"}}}
    until: {code: 403}
  - name: create {says} beside a {kind}
    for:
    - {says: a selected ConfigMap, path: "{configmaps}", base: configmap, by: "{id}"}
    - {says: another ConfigMap, path: "{configmaps}", base: configmap, by: other}
    - {says: a selected configuration, path: /apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations, base: webhooks, by: "{id}"}
    do: POST {path}?dryRun=All
    body: {base: "{base}", set: {/metadata/name: "{case}", /metadata/labels: {selected-by: "{by}"}}}
  - name: create a selected review beside a {kind}
    do: POST /apis/authentication.k8s.io/v1/tokenreviews
    body: {apiVersion: authentication.k8s.io/v1, kind: TokenReview, metadata: {labels: {selected-by: "{id}"}}, spec: {token: ""}}
  - name: delete the {kind}
    do: DELETE /apis/admissionregistration.k8s.io/v1/{plural}/{id}
  - do: POST {configmaps}?dryRun=All
    body: {base: configmap, set: {/metadata/labels: {selected-by: "{id}"}}}
    until: {code: 201}
