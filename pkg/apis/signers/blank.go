// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"encoding/json"
	"errors"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// rawFields is an undecoded YAML mapping. Unlike a decoded struct, it distinguishes a blank field from an omitted one. A blank
// field is null, "" or 0, for example because a template variable was unset or all items of a list are commented out.
type rawFields map[string]json.RawMessage

func (f rawFields) isBlank(name string) bool {
	value := string(f[name])
	return value == "null" || value == `""` || value == "0"
}

func (f rawFields) list(name string) []rawFields {
	var items []rawFields
	_ = json.Unmarshal(f[name], &items) // checkSchema reports wrong types
	return items
}

// checkBlankFields warns about blank fields whose default may be more permissive than the author intended. It returns an error
// for a blank expression or subresource in an approval rule for kubelet CSRs. Such a rule would silently skip one of its two
// checks, and approve any CSR that passes the other.
func checkBlankFields(document []byte) (warnings []string, err error) {
	var root rawFields
	_ = json.Unmarshal(document, &root) // checkSchema reports wrong types
	warn := func(fields rawFields, path *field.Path, effect string, names ...string) {
		for _, name := range names {
			if fields.isBlank(name) {
				warnings = append(warnings, path.Child(name).String()+" is blank, so "+effect)
			}
		}
	}
	for i, authority := range root.list("authorities") {
		warn(authority, field.NewPath("authorities").Index(i), "a generated CA is used", "certificateFile")
	}
	warnLimits := func(signer rawFields, path *field.Path) {
		warn(signer, path, "the default applies", "usages", "keys", "maxDuration")
		warn(signer, path, "no rules apply", "rules")
		for j, key := range signer.list("keys") {
			warn(key, path.Child("keys").Index(j), "the default applies", "minSize", "maxSize")
		}
	}
	for i, signer := range root.list("podSigners") {
		warnLimits(signer, field.NewPath("podSigners").Index(i))
	}
	for i, signer := range root.list("signers") {
		path := field.NewPath("signers").Index(i)
		warnLimits(signer, path)
		warn(signer, path, "certificates name no CRL", "crlBaseURL")
		var signerName string
		if json.Unmarshal(signer["signerName"], &signerName) != nil || signerName != certificatesv1.KubeAPIServerClientKubeletSignerName {
			continue
		}
		for j, approval := range signer.list("approval") {
			for _, name := range []string{"expression", "subresource"} {
				if approval.isBlank(name) {
					err = errors.Join(err, field.Required(path.Child("approval").Index(j).Child(name), "must not be blank; set a value or remove the field"))
				}
			}
		}
	}
	return warnings, err
}
