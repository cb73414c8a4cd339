# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

mode: standalone
image: {repository: "registry.example:5000/pinnace", tag: "1.10", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
etcd:
  external: {servers: ["http://a.example:2379", "http://b.example:2379"], prefix: /ca, clientSecret: ""}
standalone:
  servingNames: ["*.example.com", "2001:db8::"]
signersConfig:
  retention: {issued: 2h}
certificateRecordRetention: 2160h
resources:
  limits: {memory: 512Mi}
podAnnotations: {team: security}
extraArgs: ["--token-auth-file=/tokens/a: #b"]
extraEnv: [{name: GOGC, value: "50"}]
extraVolumes: [{name: tokens, secret: {secretName: tokens}}]
extraVolumeMounts: [{name: tokens, mountPath: /tokens}]
priorityClassName: high
nodeSelector: {pool: system}
tolerations: [{operator: Exists}]
