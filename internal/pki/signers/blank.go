// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"encoding/json"
	"errors"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// rawFields is an undecoded YAML mapping. Unlike a decoded struct, it distinguishes a blank field from an omitted one. A blank
// field is null, "" or 0, for example because a template variable was unset or all items of a list are commented out.
type rawFields map[string]json.RawMessage

func (f rawFields) isBlank(name string) bool {
	value := string(f[name])
	return value == "null" || value == "0" || (strings.HasPrefix(value, `"`) && strings.TrimSpace(f.text(name)) == "")
}

// The accessors ignore a wrong type, which checkSchema reports.

func (f rawFields) text(name string) (text string) {
	_ = json.Unmarshal(f[name], &text)
	return text
}

func (f rawFields) list(name string) (items []rawFields) {
	_ = json.Unmarshal(f[name], &items)
	return items
}

func fieldsOf(mapping []byte) (fields rawFields) {
	_ = json.Unmarshal(mapping, &fields)
	return fields
}

// checkBlankFields rejects each blank field whose default is not the most restrictive value, or selects another CA.
func checkBlankFields(document []byte) error {
	var errs []error
	check := func(fields rawFields, path *field.Path, names ...string) {
		for _, name := range names {
			if fields.isBlank(name) {
				errs = append(errs, field.Required(path.Child(name), "must not be blank; set a value or remove the field"))
			}
		}
	}
	checkRetention := func(parent rawFields, path *field.Path) {
		check(fieldsOf(parent["retention"]), path.Child("retention"), "pending", "denied", "failed", "issued", "unissued")
	}
	checkLimits := func(signer rawFields, path *field.Path) {
		check(signer, path, "usages", "keys", "minDuration", "maxDuration", "rules", "crlBaseURL")
		for i, key := range signer.list("keys") {
			check(key, path.Child("keys").Index(i), "minSize", "maxSize")
		}
	}

	root := fieldsOf(document)
	for i, authority := range root.list("authorities") {
		check(authority, field.NewPath("authorities").Index(i), "certificateFile", "keyFile", "externalKey", "keyAlgorithm", "keySize")
	}
	for i, signer := range root.list("signers") {
		path := field.NewPath("signers").Index(i)
		checkLimits(signer, path)
		checkRetention(signer, path)
		// Only a rule for kubelets can have two checks, and would approve any CSR that passes the other.
		if signer.text("signerName") == certificatesv1.KubeAPIServerClientKubeletSignerName {
			for j, approval := range signer.list("approval") {
				check(approval, path.Child("approval").Index(j), "expression", "subresource")
			}
		}
	}
	for i, signer := range root.list("podSigners") {
		checkLimits(signer, field.NewPath("podSigners").Index(i))
	}
	checkRetention(root, nil)
	return errors.Join(errs...)
}
