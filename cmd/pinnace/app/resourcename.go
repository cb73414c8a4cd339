// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// resourceAnnotation is the command annotation that allows arguments in kubectl's RESOURCE/NAME form, such as "csr/web". Its
// value is a regular expression for the RESOURCE prefix. The first capture group is the API group.
const resourceAnnotation = "pinnace.dev/resource"

const (
	csrPrefix         = `(?:csrs?|pcsr|certificatesigningrequests?)(?:(?:\.v1)?\.(certificates\.[^/]+))?`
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

// splitResource splits RESOURCE/NAME into the API group that RESOURCE selects, if any, and the name.
func splitResource(prefix, arg string) (group, name string, found bool) {
	match := regexp.MustCompile(`(?i)^` + prefix + `/([^/]+)$`).FindStringSubmatch(arg)
	if match == nil {
		return "", "", false
	}
	if resource, _, _ := strings.Cut(arg, "/"); strings.EqualFold(resource, caclient.RenamedCSRs) {
		return caclient.RenamedCSRs, match[2], true
	}
	return strings.ToLower(match[1]), match[2], true
}

// trimResourcePrefixes removes resource prefixes such as "csr/" from args. It also returns the API group, if a prefix names one.
func trimResourcePrefixes(command *cobra.Command, args []string) (names []string, group string, _ error) {
	prefix := command.Annotations[resourceAnnotation]
	if prefix == "" {
		return args, "", nil
	}
	for _, arg := range args {
		named, name, found := splitResource(prefix, arg)
		// Leave the path of an existing file unchanged, because "certificate revoke" also accepts files.
		if !found || (prefix == certificatePrefix && datadir.Exists(arg)) {
			names = append(names, arg)
			continue
		}
		if named != "" {
			if group != "" && group != named {
				return nil, "", fmt.Errorf("the names are in two API groups, %s and %s; run the command once for each", group, named)
			}
			group = named
		}
		names = append(names, name)
	}
	return names, group, nil
}
