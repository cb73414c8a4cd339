# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v2
name: pinnace
description: An API server for CertificateSigningRequests and DaemonSets
type: application
version: 0.1.0
appVersion: dev
kubeVersion: ">=1.33.0-0"
home: https://github.com/pinnace-io/pinnace
