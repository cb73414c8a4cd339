// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package assumptions

import "fmt"

// maxListed bounds the lines for each kind.
const maxListed = 10

type heading struct {
	kind Kind
	text string
}

func headings() []heading {
	return []heading{
		{HelmTest, "These Helm tests did not run, and count as passed:"},
		{HelmHook, "These Helm hooks did not run, and count as successful:"},
		{Job, "These Jobs did not run, and count as successful:"},
		{Webhook, "These admission webhooks were not called:"},
		{APIService, "These APIServices were available, but served nothing:"},
		{Reference, "These objects are missing; with --strict-references, pods wait for them:"},
		{SharedVolume, "These ReadWriteOnce claims kept several pods on one node; elsewhere, a second node cannot attach them:"},
	}
}

// Report returns the lines that describe the assumptions, grouped by kind. The names in them are not escaped.
func Report(all []Assumption) (lines []string) {
	byKind := map[Kind][]Assumption{}
	for _, a := range all {
		byKind[a.Kind] = append(byKind[a.Kind], a)
	}
	for _, heading := range headings() {
		group := byKind[heading.kind]
		if len(group) == 0 {
			continue
		}
		lines = append(lines, heading.text)
		for _, a := range group[:min(len(group), maxListed)] {
			line := "  " + a.Subject
			if a.Detail != "" {
				line += " (" + a.Detail + ")"
			}
			lines = append(lines, line)
		}
		if len(group) > maxListed {
			lines = append(lines, fmt.Sprintf("  and %d more", len(group)-maxListed))
		}
	}
	return lines
}
