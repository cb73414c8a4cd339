# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- name: devices
signers:
- signerName: example.com/device
  authority: devices
  nativeRequests: true
