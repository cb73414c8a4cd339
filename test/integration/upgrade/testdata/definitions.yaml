apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: fixtures.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Fixture, plural: fixtures}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              greeting: {type: string, default: "Grüße"}
              replicas:
                type: integer
                x-kubernetes-validations: [{rule: self <= 10}]
