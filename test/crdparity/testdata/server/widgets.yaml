# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.toys.example.com
spec:
  group: toys.example.com
  names: {kind: Widget, plural: widgets, shortNames: [wd], categories: [toys]}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector}
      selectableFields: [{jsonPath: .spec.color}, {jsonPath: .spec.enabled}, {jsonPath: .spec.replicas}]
      additionalPrinterColumns:
        - {name: Enabled, type: boolean, jsonPath: .spec.enabled}
        - {name: Interval, type: string, jsonPath: .spec.interval}
        - {name: HTTP, type: integer, priority: 1, jsonPath: '.spec.ports[?(@.name=="http")].number'}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [color]
              x-kubernetes-validations:
                - {rule: "self.enabled || self.replicas == 0", message: a disabled widget has no replicas, fieldPath: .replicas}
              properties:
                color: {type: string, enum: [red, green, ""]}
                enabled: {type: boolean, default: true}
                replicas: {type: integer, format: int32, default: 1, minimum: 0, maximum: 10}
                serial:
                  type: string
                  maxLength: 8
                  x-kubernetes-validations: [{rule: self == oldSelf, message: is immutable}]
                interval: {type: string, pattern: "^[0-9]{1,3}[smh]$"}
                surge: {x-kubernetes-int-or-string: true}
                note: {type: string, nullable: true}
                tags: {type: array, x-kubernetes-list-type: set, items: {type: string}}
                ports:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string}
                      number: {type: integer, format: int32, default: 80}
                limits: {type: object, x-kubernetes-map-type: atomic, additionalProperties: {type: integer}}
                config: {type: object, x-kubernetes-preserve-unknown-fields: true}
                template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
                open: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {known: {type: string}}}
            status:
              type: object
              default: {phase: Pending}
              properties:
                phase: {type: string, enum: [Pending, Ready]}
                replicas: {type: integer, format: int32}
                selector: {type: string}
