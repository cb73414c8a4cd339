# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: ServiceAccount
metadata:
  name: pinnace
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
# Pods that need the token must opt in.
automountServiceAccountToken: false
