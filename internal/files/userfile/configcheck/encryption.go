// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
)

// encodedKey matches the base64 of 16, 24 or 32 bytes.
var encodedKey = regexp.MustCompile(`[A-Za-z0-9+/]{22,}=+|[A-Za-z0-9+/]{32,}`)

// Encryption validates an EncryptionConfiguration as k8s.io/apiserver does, but its errors contain no key. It also refuses the
// entries that have no effect, and so leave objects in plain text.
func (r *Resources) Encryption(content []byte, reload bool) error {
	configuration, err := Decode[apiserver.EncryptionConfiguration](content)
	if err != nil {
		return redactKeys(err)
	}
	errs := validation.ValidateEncryptionConfiguration(configuration, reload)
	if len(errs) == 0 {
		errs = r.checkEncrypted(configuration.Resources)
	}
	var redacted []error
	for _, err := range errs {
		if _, hasKeys := err.BadValue.(apiserver.ProviderConfiguration); hasKeys {
			err.BadValue = field.OmitValueType{}
		}
		redacted = append(redacted, redactKeys(err))
	}
	return errors.Join(redacted...)
}

func (r *Resources) checkEncrypted(entries []apiserver.ResourceConfiguration) field.ErrorList {
	first := map[schema.GroupResource]int{}
	for i, entry := range slices.Backward(entries) {
		for _, name := range entry.Resources {
			first[schema.ParseGroupResource(name)] = i
		}
	}
	isListed := func(group, plural string) bool {
		_, found := first[schema.GroupResource{Group: group, Resource: plural}]
		return found
	}
	var errs field.ErrorList
	for i, entry := range entries {
		errs = append(errs, checkEach(field.NewPath("resources").Index(i).Child("resources"), entry.Resources, func(name string) string {
			resource := schema.ParseGroupResource(name)
			if earlier := first[resource]; encrypts(entry) && !encrypts(entries[earlier]) {
				return fmt.Sprintf("resources[%d] comes first, and stores it as plain text; remove it there", earlier)
			}
			group, isRenamed := r.renamed[resource]
			isCovered := isListed(group, resource.Resource) || isListed(group, wildcard) || isListed(wildcard, wildcard)
			if isRenamed && encrypts(entry) && !isCovered {
				return fmt.Sprintf("--api-group-suffix renames the group; list %s.%s", resource.Resource, group)
			}
			return r.mismatch(resource.Group, resource.Resource)
		})...)
	}
	return errs
}

// encrypts is false if the provider that writes is identity.
func encrypts(entry apiserver.ResourceConfiguration) bool { return entry.Providers[0].Identity == nil }

// redactKeys hides a key that a mistake has turned into the name of a field or a resource.
func redactKeys(err error) error {
	return errors.New(encodedKey.ReplaceAllStringFunc(err.Error(), func(match string) string {
		if strings.Trim(match, "abcdefghijklmnopqrstuvwxyz") == "" {
			return match // a long plural
		}
		return "REDACTED"
	}))
}
