// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// resourceAnnotation is the command annotation that allows arguments in kubectl's RESOURCE/NAME form, such as "csr/web". Its
// value is a regular expression for the RESOURCE prefix. The first capture group is the API group.
const resourceAnnotation = "pinnace.dev/resource"

const (
	csrPrefix         = `(?:csrs?|certificatesigningrequests?)(?:(?:\.v1)?\.(certificates\.[^/]+))?`
	certificatePrefix = `issuedcertificates?(?:(?:\.v1alpha1)?\.(pki\.[^/]+))?`
	tokenPrefix       = `enrollmenttokens?(?:(?:\.v1alpha1)?\.(pki\.[^/]+))?`
	// The short name "ca" cannot be followed by an API group, because ca.pki.example.com/name is a valid signer name.
	caPrefix = `(?:ca|certificateauthorit(?:y|ies)(?:(?:\.v1alpha1)?\.(pki\.[^/]+))?)`
)

// withResourcePrefix lets a command's arguments have a resource prefix, such as "csr/".
func withResourcePrefix(prefix string, command *cobra.Command) *cobra.Command {
	if command.Annotations == nil {
		command.Annotations = map[string]string{}
	}
	command.Annotations[resourceAnnotation] = prefix
	return command
}

// resourcePattern matches RESOURCE/NAME, and captures the API group and the name.
func resourcePattern(prefix string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)^` + prefix + `/([^/]+)$`)
}

// trimResourcePrefixes removes resource prefixes such as "csr/" from args. It also returns the API group, if a prefix names one.
func trimResourcePrefixes(command *cobra.Command, args []string) (names []string, group string, _ error) {
	prefix := command.Annotations[resourceAnnotation]
	if prefix == "" {
		return args, "", nil
	}
	pattern := resourcePattern(prefix)
	for _, arg := range args {
		match := pattern.FindStringSubmatch(arg)
		// Leave the path of an existing file unchanged, because "certificate revoke" also accepts files.
		if match == nil || (prefix == certificatePrefix && datadir.Exists(arg)) {
			names = append(names, arg)
			continue
		}
		if named := strings.ToLower(match[1]); named != "" {
			if group != "" && group != named {
				return nil, "", fmt.Errorf("the names are in two API groups, %s and %s; run the command once for each", group, named)
			}
			group = named
		}
		names = append(names, match[2])
	}
	return names, group, nil
}
