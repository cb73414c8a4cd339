# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: reports.example.com/v1
kind: Report
metadata:
  name: scan
spec:
  content: no findings
