#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prints the coverage of hand-written code by package, from the profile that hack/test.sh writes, and fails if a tree is
# below its minimum. A statement counts as covered if the unit tests of any of these trees reach it.
# For ACME, grants and issuance, some tests with a server count too.

source "$(dirname "$0")/lib.sh"

minimums="pkg/apis,pkg/registry,internal/standalone,internal/kube/builtin,internal/pki/apis,internal/pki/registry,internal/pki/signers=${MINIMUM:-90}"
minimums+=" internal/pki/ca=75 internal/cli/enrollment=75 internal/pki/records=75 internal/pki/revocation=75"
minimums+=" internal/pki/acme=75 internal/pki/grants=75 internal/pki/grantstate=75 internal/pki/issuance=75"

# A line of the profile is "file:from,to statements count". Every test binary repeats all of them.
awk -v minimums="$minimums" -v module="$(go list -m)/" '
  NR == 1 || $1 ~ /\/zz_generated\.[^\/]*:/ { next }
  { statements[$1] = $2; if ($3 > 0) covered[$1] = 1 }
  END {
    for (block in statements) {
      package = substr(block, length(module) + 1)
      sub(/\/[^\/]*$/, "", package)
      all[package] += statements[block]
      if (block in covered) hit[package] += statements[block]
    }
    for (package in all) printf "%6.1f %%  %5d  %s\n", 100 * hit[package] / all[package], all[package], package | "sort -k4"
    close("sort -k4")
    count = split(minimums, gates, " ")
    for (i = 1; i <= count; i++) {
      split(gates[i], gate, "=")
      trees = gate[1]; gsub(/,/, "|", trees)
      total = reached = 0
      for (package in all) if (package ~ "^(" trees ")(/|$)") { total += all[package]; reached += hit[package] }
      share = total ? 100 * reached / total : 0
      printf "%s: %.1f %% of %d statements in %s (minimum %d %%)\n", (share < gate[2] ? "FAIL" : "ok"), share, total, gate[1], gate[2]
      if (share < gate[2]) failed = 1
    }
    exit failed
  }
' "$1"
