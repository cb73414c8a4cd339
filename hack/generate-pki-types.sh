#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Generates the methods and the clientset of the pki.pinnace.dev types. The types of all other groups come from k8s.io/api.

source "$(dirname "$0")/lib.sh"

module=github.com/pinnace-io/pinnace
types=./pkg/apis/pki/v1alpha1
header=--go-header-file=hack/boilerplate/boilerplate.go.txt
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# Each generator allocates little enough to finish without garbage collection, which would take a third of its time.
export GOGC=off GOMEMLIMIT=1500MiB

go tool deepcopy-gen "$header" --output-file=zz_generated.deepcopy.go "$types"
go tool register-gen "$header" --output-file=zz_generated.register.go "$types"
# Only the model names are kept. registry-gen generates the definitions.
go tool openapi-gen "$header" --output-model-name-file=zz_generated.model_name.go \
  --output-dir="$scratch" --output-pkg=openapi --report-filename="$scratch/report" "$types"
go tool client-gen "$header" --clientset-name=clientset --input-base="$module/pkg/apis" --input=pki/v1alpha1 \
  --output-dir=pkg/generated --output-pkg="$module/pkg/generated"

# The generators put a build constraint before the license header, which must come first.
for file in "$types"/zz_generated.*.go; do
  { grep '^// SPDX-' "$file" && echo && grep -v '^// SPDX-' "$file"; } | cat -s >"$scratch/moved"
  cp "$scratch/moved" "$file"
done
