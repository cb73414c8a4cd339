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
		{HelmTest, "These Helm tests passed, but did not run:"},
		{HelmHook, "These Helm hooks succeeded, but did not run:"},
		{Job, "These Jobs succeeded, but did not run:"},
		{Webhook, "These admission webhooks were not called:"},
		{APIService, "These APIServices were available, but served nothing:"},
		{Reference, "Pods need these objects, which are missing:"},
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
