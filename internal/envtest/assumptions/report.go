// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package assumptions

import "fmt"

// maxListed bounds the items of a section.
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
		{Reference, "These objects are missing; pods wait for all but pull secrets, unless --strict-references=false:"},
		{PodSigner, "These signers were not asked, and count as issuing the pods' certificates:"},
		{SharedVolume, "These ReadWriteOnce claims kept several pods on one node; elsewhere, a second node cannot attach them:"},
		{NoPods, "These workloads started no pod, and count as working:"},
	}
}

// Report returns the lines that describe the assumptions, grouped by kind. The names in them are not escaped.
func Report(all []Assumption) (lines []string) {
	byKind := map[Kind][]Assumption{}
	for _, a := range all {
		byKind[a.Kind] = append(byKind[a.Kind], a)
	}
	for _, heading := range headings() {
		lines = append(lines, Section(heading.text, byKind[heading.kind], describe)...)
	}
	return lines
}

func describe(a Assumption) []string {
	if a.Detail == "" {
		return []string{a.Subject}
	}
	return []string{a.Subject + " (" + a.Detail + ")"}
}

// Section returns the heading, the indented lines of the first items, and the number of the others. It returns nothing
// if there are no items.
func Section[T any](heading string, items []T, describe func(T) []string) []string {
	if len(items) == 0 {
		return nil
	}
	lines := []string{heading}
	for _, item := range items[:min(len(items), maxListed)] {
		for _, line := range describe(item) {
			lines = append(lines, "  "+line)
		}
	}
	if len(items) > maxListed {
		lines = append(lines, fmt.Sprintf("  and %d more", len(items)-maxListed))
	}
	return lines
}
