# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Namespace
metadata:
  name: pinnace-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
    # Warn when applying a workload whose pods would be rejected.
    pod-security.kubernetes.io/warn: restricted
