// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// Withdrawal is the part of a configuration in use that a file which cannot be loaded may no longer grant.
type Withdrawal struct {
	// Signers names the signers and pod signers whose entries have changed or are gone.
	Signers sets.Set[string]
	// Approvals names such approval rules of the other signers, by signer.
	Approvals map[string][]string
}

// Withdrawn compares the file in use with any content. Content that is not YAML has none of the entries.
func Withdrawn(inUse, content []byte) Withdrawal {
	w := Withdrawal{Signers: sets.New[string](), Approvals: map[string][]string{}}
	before, after := signerEntries(inUse), signerEntries(content)
	for name, entries := range before {
		if len(after[name]) != 1 {
			w.Signers.Insert(name)
			continue
		}
		old, changed := entries[0], after[name][0]
		for _, rule := range old.list("approval") {
			if !slices.ContainsFunc(changed.list("approval"), func(other rawFields) bool { return reflect.DeepEqual(rule, other) }) {
				w.Approvals[name] = append(w.Approvals[name], rule.text("name"))
			}
		}
		delete(old, "approval")
		delete(changed, "approval")
		if !reflect.DeepEqual(old, changed) {
			w.Signers.Insert(name)
		}
	}
	// A new entry takes its name away from the wildcard of its domain.
	for name := range after {
		if wildcard := certificates.SignerWildcard(name); before[name] == nil && before[wildcard] != nil {
			w.Signers.Insert(wildcard)
		}
	}
	return w
}

// signerEntries returns the signers and pod signers by name. An invalid file can repeat a name.
func signerEntries(content []byte) map[string][]rawFields {
	document, _, _ := toJSON(content) // Read reports the error
	root, entries := fieldsOf(document), map[string][]rawFields{}
	for _, entry := range slices.Concat(root.list("signers"), root.list("podSigners")) {
		name := entry.text("signerName")
		entries[name] = append(entries[name], entry)
	}
	return entries
}
