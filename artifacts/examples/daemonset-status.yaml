# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A status patch for the DaemonSet in daemonset.yaml. It reports that generation 2 has rolled out to a cluster with one node.
status:
  observedGeneration: 2
  desiredNumberScheduled: 1
  currentNumberScheduled: 1
  updatedNumberScheduled: 1
  numberReady: 1
  numberAvailable: 1
