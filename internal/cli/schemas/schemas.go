// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package schemas writes JSON Schemas of the renamed kinds, for validators and editors.
package schemas

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

// Write writes a schema for each kind that aggregated mode serves with a group suffix, and returns their number. The files are
// dir/GROUP/KIND_VERSION.json in lower case, as in the catalogs of CRD schemas.
func Write(dir, suffix string) (count int, _ error) {
	all := definitions(builtingroups.Definitions(spec.MustCreateRef))
	for _, group := range builtingroups.Aggregated() {
		gv := schema.GroupVersion{Group: kubegroups.WithSuffix(group.Name, suffix), Version: group.Version}
		if err := os.MkdirAll(filepath.Join(dir, gv.Group), 0o755); err != nil {
			return count, err
		}
		for _, r := range group.Resources {
			content, err := json.MarshalIndent(all.ofKind(util.GetCanonicalTypeName(r.New()), gv.WithKind(r.Kind)), "", " ")
			if err != nil {
				return count, err
			}
			name := fmt.Sprintf("%s_%s.json", strings.ToLower(r.Kind), gv.Version)
			if err := atomicfile.Write(filepath.Join(dir, gv.Group, name), append(content, '\n'), 0o644); err != nil {
				return count, err
			}
			count++
		}
	}
	return count, nil
}
