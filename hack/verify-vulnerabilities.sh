#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Fails if govulncheck reports a vulnerability that the binaries reach. The arguments are flags for govulncheck.

source "$(dirname "$0")/lib.sh"

# These entries match all code of every k8s.io/kubernetes version, and govulncheck has no flag to exclude them.
not_applicable=(
  GO-2025-3521 # the kubelet's gitRepo volumes; Pinnace runs no pods
  GO-2025-3547 # the order in which a namespace's Pods and NetworkPolicies are deleted; only test servers have them, and no container runs there
)

status=0
report=$(run go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 "$@" ./cmd/...) || status=$?
((status != 0)) || { echo "$report" && exit; }
# "go run" hides the exit status that distinguishes findings from errors, so look for the summary.
grep -q '^Your code .* affected by' <<<"$report" || { echo "$report" && exit "$status"; }

findings=$(awk -v skipped="${not_applicable[*]}" '
  /^Vulnerability #/ { show = !index(skipped, $3) }
  /^Your code / { show = 0 }
  show' <<<"$report")
if [[ -n $findings ]]; then
  echo "$findings"
  stale 'govulncheck reported vulnerabilities.' 'upgrade Go or the module to the fixed version'
fi
echo "No vulnerabilities apply. Excluded: ${not_applicable[*]}"
