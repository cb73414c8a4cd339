shows: a definition is validated, including its schema and its CEL rules
rows: [crd.definition]
profile: custom-resources
steps:
- name: create with {says}
  for:
  - {says: a name that is not plural.group, at: /metadata/name, value: other}
  - {says: an unknown scope, at: /spec/scope, value: Everywhere}
  - {says: no storage version, at: /spec/versions/0/storage, value: false}
  - {says: a schema that is not structural, at: /spec/versions/0/schema/openAPIV3Schema/properties/other, value: {description: no type}}
  - {says: an invalid default, at: /spec/versions/0/schema/openAPIV3Schema/properties/other, value: {type: integer, default: text}}
  - {says: a rule that does not compile, at: /spec/versions/0/schema/openAPIV3Schema/x-kubernetes-validations, value: [{rule: self.missing > 1}]}
  - {says: a webhook without TLS, at: /spec/conversion, value: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: "http://127.0.0.1:1"}}}}
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
  body: {base: crd, set: {"{at}": "{value}"}}
- name: create in a Kubernetes group without approval
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
  body: {base: crd, set: {/metadata/name: "widgets.{id}.k8s.io", /spec/group: "{id}.k8s.io"}}
- name: create with an unknown field
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldValidation=Strict
  body: {base: crd, set: {/spec/other: 1}}
- name: create without permission
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
  as: nobody
  body: {base: crd}
- name: dry run
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All
  body: {base: crd}
- name: dry run with a conversion webhook
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All
  body: {base: crd, set: {/spec/conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: "{ns}", name: converter}}}}}}
- name: nothing was created
  do: GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.{id}.example.com
