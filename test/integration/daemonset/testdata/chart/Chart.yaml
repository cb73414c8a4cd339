# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v2
name: agent
version: 1.0.0
kubeVersion: ">=1.30.0"
