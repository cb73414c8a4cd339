// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lastrelease

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const (
	breaksFile    = "test/compat/breaks.yaml"
	upgradingPage = "docs/upgrading.md"
)

// Area is what one test checks. Its name starts the names of the breaks that the test finds.
type Area string

// These are all areas.
const (
	Pinnace     Area = "pinnace"
	RegistryGen Area = "registry-gen"
	GoPrograms  Area = "go"
)

func (a Area) includes(name string) bool { return strings.HasPrefix(name+" ", string(a)+" ") }

// Breaks maps the name of each thing that no longer works, such as "pinnace backup --force", to a place that uses it.
type Breaks map[string]string

// deliberateBreak is an entry of breaksFile.
type deliberateBreak struct {
	Breaks []string `json:"breaks"`
	Step   string   `json:"step"`
}

// Expect fails the test unless the breaks that it found are exactly those of its area that are listed with an upgrade step.
func (r Release) Expect(t *testing.T, area Area, found Breaks) {
	t.Helper()
	if err := compare(os.DirFS(r.Checkout), r.Version, area, found); err != nil {
		t.Error(err)
	}
}

func compare(checkout fs.FS, version string, area Area, found Breaks) error {
	listed, err := readBreaks(checkout, version)
	if err != nil {
		return err
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if !slices.Contains(listed, name) {
			errs = append(errs, fmt.Errorf("%q breaks %s of %s; repair it, or list it in %s", name, found[name], version, breaksFile))
		}
	}
	for _, name := range listed {
		if _, broken := found[name]; area.includes(name) && !broken {
			errs = append(errs, fmt.Errorf("%q breaks nothing of %s; remove it from %s", name, version, breaksFile))
		}
	}
	return errors.Join(errs...)
}

// readBreaks returns the names of the deliberate breaks. It fails if one has no upgrade step, or if no test would check it.
func readBreaks(checkout fs.FS, version string) ([]string, error) {
	list, err := fs.ReadFile(checkout, breaksFile)
	if err != nil {
		return nil, err
	}
	var entries []deliberateBreak
	if err := yaml.UnmarshalStrict(list, &entries); err != nil {
		return nil, fmt.Errorf("%s: %w", breaksFile, err)
	}
	page, err := fs.ReadFile(checkout, upgradingPage)
	if err != nil {
		return nil, err
	}
	heading := "Upgrade from " + version
	_, section, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")

	var names []string
	for _, entry := range entries {
		if step := unwrapped(entry.Step); step == "" || !strings.Contains(unwrapped(section), step) {
			return nil, fmt.Errorf("%s: the step of %q is not in the section %q of %s", breaksFile, entry.Breaks, heading, upgradingPage)
		}
		names = append(names, entry.Breaks...)
	}
	areas := []Area{Pinnace, RegistryGen, GoPrograms}
	for _, name := range names {
		if !slices.ContainsFunc(areas, func(area Area) bool { return area.includes(name) }) {
			return nil, fmt.Errorf("%s: %q starts with none of %q", breaksFile, name, areas)
		}
	}
	return names, nil
}

func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }
