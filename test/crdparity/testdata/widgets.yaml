# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: toys.example.com/v1
kind: Widget
metadata: {name: minimal}
spec: {color: ""}
---
apiVersion: toys.example.com/v1
kind: Widget
metadata: {name: zeros, labels: {size: none}}
spec: {color: red, enabled: false, replicas: 0, surge: 0, note: null, tags: [], ports: [{name: "", number: 0}], limits: {}, open: {}}
---
apiVersion: toys.example.com/v1
kind: Widget
metadata: {name: full, annotations: {owner: <nobody>}}
spec:
  color: green
  replicas: 3
  serial: a1
  interval: 1m
  surge: 25%
  note: fragile
  tags: [b, a]
  ports: [{name: http}, {name: https, number: 443}]
  limits: {cpu: 2, memory: 0}
  config: {ratio: 0.5, nested: {list: [1, two, {three: null}]}}
  template: {apiVersion: v1, kind: ConfigMap, metadata: {name: inner, labels: {a: b}}, data: {key: value}}
  open: {known: x, other: {deep: false}}
