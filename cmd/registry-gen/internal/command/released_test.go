// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/lastrelease"
)

// TestReleasedFlags tries the flags that the last release's user documentation shows.
func TestReleasedFlags(t *testing.T) {
	release := lastrelease.Open(t)
	pages := release.UserPages(t)
	// The pages also have the flags of other programs, so the release's source tells which are registry-gen's.
	sources := release.Read(t, func(file string) bool { return path.Dir(file) == "cmd/registry-gen/internal/command" })
	definition := regexp.MustCompile(`flags\.\w+Var\(&[\w.]+, "([a-z-]+)"`)
	shown := map[string]string{}
	for file, command := range map[string]string{"command.go": "registry-gen", "init.go": "registry-gen init"} {
		flags := definition.FindAllStringSubmatch(sources["cmd/registry-gen/internal/command/"+file], -1)
		if len(flags) == 0 {
			t.Fatalf("%s of %s defines no flags", file, release.Version)
		}
		for _, flag := range flags {
			use := regexp.MustCompile("--" + flag[1] + "[ =`]")
			for page, text := range pages {
				if strings.Contains(text, command) && use.MatchString(text) {
					shown[command+" --"+flag[1]] = page
				}
			}
		}
	}
	t.Log("trying", slices.Sorted(maps.Keys(shown)))
	release.Expect(t, lastrelease.RegistryGen, refusedFlags(t, shown))
}

func TestRefusedFlags(t *testing.T) {
	shown := map[string]string{"registry-gen --all": "a", "registry-gen --gone": "b", "registry-gen init --kind": "c", "registry-gen init --lost": "d"}
	want := lastrelease.Breaks{"registry-gen --gone": "b", "registry-gen init --lost": "d"}
	if diff := cmp.Diff(want, refusedFlags(t, shown)); diff != "" {
		t.Errorf("breaks (-want +got):\n%s", diff)
	}
}

// refusedFlags tries command lines that each have one flag. shown has the page of each.
func refusedFlags(t *testing.T, shown map[string]string) lastrelease.Breaks {
	t.Helper()
	found := lastrelease.Breaks{}
	for line, page := range shown {
		// The first --help is the value of a flag that needs one.
		if _, _, code := run(t, append(strings.Fields(line)[1:], "--help", "--help")...); code != 0 {
			found[line] = page
		}
	}
	return found
}
