# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- name: pinnace-serving
signers:
- signerName: pinnace.dev/serving
  authority: pinnace-serving
