# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: nodeagents.example.com
spec:
  group: example.com
  names:
    kind: NodeAgent
    listKind: NodeAgentList
    plural: nodeagents
    singular: nodeagent
  # A CertificateSigningRequest is cluster-scoped, so its owner must be too.
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - {name: Image, type: string, jsonPath: .spec.image}
    - {name: Certificate, type: string, jsonPath: .status.certificate}
    schema:
      openAPIV3Schema:
        description: NodeAgent runs an image on every node, with its own ServiceAccount and serving certificate.
        type: object
        required: [spec]
        x-kubernetes-validations:
        - rule: self.metadata.name.size() <= 63
          message: the name must have at most 63 characters, because it is used as a label value
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            required: [image]
            properties:
              image:
                description: The agent's container image.
                type: string
                minLength: 1
              maxUnavailable:
                description: How many nodes may be without a ready agent during an update.
                type: integer
                format: int32
                default: 1
                minimum: 1
              namespace:
                description: The namespace of the DaemonSet, the ServiceAccount and the Secret.
                type: string
                default: default
                maxLength: 63
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: namespace is immutable
          status:
            type: object
            properties:
              certificate:
                description: The state of the agent's certificate.
                type: string
                enum: [Pending, Issued, Denied, Failed]
