shows: webhook configurations are defaulted, validated and warned about
rows: [webhook.write]
profile: custom-resources
steps:
- for:
  - {kind: MutatingWebhookConfiguration, plural: mutatingwebhookconfigurations}
  - {kind: ValidatingWebhookConfiguration, plural: validatingwebhookconfigurations}
  steps:
  - name: try a {kind}, {says}
    for:
    - {says: without webhooks, at: /webhooks, value: []}
    - {says: with an empty webhook, at: /webhooks, value: [{}]}
    - {says: with a Service, at: /webhooks/0/clientConfig, value: {service: {namespace: n, name: s, path: /a}}}
    - {says: with a bad Service, at: /webhooks/0/clientConfig, value: {service: {path: a//B, port: 0}}}
    - {says: with a bad URL, at: /webhooks/0/clientConfig/url, value: "http://u@webhook.invalid?a#b"}
    - {says: with a short name, at: /webhooks/0/name, value: a}
    - {says: with wildcards among values, at: /webhooks/0/rules/0, value: {operations: ["*", GET], apiGroups: ["*", a], apiVersions: [""], resources: ["*/*", a], scope: All}}
    - {says: with an excluded resource, at: /webhooks/0/rules/0, value: {operations: [CREATE], apiGroups: [authentication.k8s.io], apiVersions: [v1], resources: [tokenreviews]}}
    - {says: with side effects, at: /webhooks/0/sideEffects, value: Some}
    - {says: with a long timeout, at: /webhooks/0/timeoutSeconds, value: 31}
    - {says: with an unknown policy, at: /webhooks/0/failurePolicy, value: Retry}
    - {says: with a reinvocation policy, at: /webhooks/0/reinvocationPolicy, value: IfNeeded}
    - {says: with an unknown review version, at: /webhooks/0/admissionReviewVersions, value: [v2]}
    - {says: with a bad selector, at: /webhooks/0/objectSelector, value: {matchLabels: {a: "b c"}}}
    - {says: with a condition, at: /webhooks/0/matchConditions, value: [{name: a, expression: "request.name != 'a'"}]}
    - {says: with bad conditions, at: /webhooks/0/matchConditions, value: [{name: a, expression: "1 +"}, {name: a, expression: "1"}]}
    - {says: with a reserved name, at: /metadata/name, value: a.static.k8s.io}
    - {says: with a name in capitals, at: /metadata/name, value: A_b}
    - {says: with a finalizer without a domain, at: /metadata/finalizers, value: [f]}
    - {says: of v1beta1, at: /apiVersion, value: admissionregistration.k8s.io/v1beta1}
    - {says: of the internal version, at: /apiVersion, value: admissionregistration.k8s.io/__internal}
    do: POST /apis/admissionregistration.k8s.io/v1/{plural}?dryRun=All
    body: {base: webhooks, set: {/kind: "{kind}", "{at}": "{value}"}}
  - name: create a {kind}
    do: POST /apis/admissionregistration.k8s.io/v1/{plural}
    body: {base: webhooks, set: {/kind: "{kind}"}}
  - name: replace a {kind} without a version
    do: PUT /apis/admissionregistration.k8s.io/v1/{plural}/{id}
    body: {base: webhooks, set: {/kind: "{kind}"}}
  - name: patch a {kind}, {says}
    for:
    - {says: its labels, type: merge, patch: {metadata: {labels: {a: b}}}}
    - {says: its timeout, type: strategic, patch: {webhooks: [{name: a.example.com, timeoutSeconds: 5}]}}
    - {says: with a duplicate, type: json-patch, patch: [{op: copy, from: /webhooks/0, path: /webhooks/1}]}
    - {says: with an excluded resource, type: strategic, patch: {webhooks: [{name: a.example.com, rules: [{operations: [CREATE], apiGroups: [authentication.k8s.io], apiVersions: [v1], resources: [tokenreviews]}]}]}}
    - {says: by apply, type: apply, patch: {apiVersion: admissionregistration.k8s.io/v1, kind: "{kind}", webhooks: [{name: a.example.com, timeoutSeconds: 6}]}}
    do: PATCH /apis/admissionregistration.k8s.io/v1/{plural}/{id}?fieldManager={case}
    type: "{type}"
    body: "{patch}"
  - name: delete a {kind}
    do: DELETE /apis/admissionregistration.k8s.io/v1/{plural}/{id}
