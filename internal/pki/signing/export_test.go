// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import apiservercel "k8s.io/apiserver/pkg/cel"

// VariableNames returns the paths of all CEL variables.
func VariableNames() []string {
	var names []string
	var visit func(string, *apiservercel.DeclType)
	visit = func(name string, kind *apiservercel.DeclType) {
		if !kind.IsObject() {
			names = append(names, name)
			return
		}
		for field, declared := range kind.Fields {
			visit(name+"."+field, declared.Type)
		}
	}
	csr, spec, request := variableTypes()
	visit("csr", csr)
	visit("spec", spec)
	visit("request", request)
	return names
}
