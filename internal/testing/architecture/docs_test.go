// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func repository() fs.FS { return os.DirFS("../../..") }

func readFiles(t *testing.T, pattern string) map[string]string {
	t.Helper()
	wanted := regexp.MustCompile(pattern)
	texts := map[string]string{}
	err := fs.WalkDir(repository(), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		hidden := strings.HasPrefix(name, ".") && name != "." && name != ".ci"
		if entry.IsDir() && (hidden || name == "bin" || name == "dist") {
			return fs.SkipDir
		}
		if !entry.Type().IsRegular() || !wanted.MatchString(name) {
			return nil
		}
		text, err := fs.ReadFile(repository(), file)
		texts[file] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(texts) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	return texts
}

var codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```$")

// withoutCodeBlocks removes fenced code blocks, so that a "# comment" line in one is not parsed as a Markdown heading.
func withoutCodeBlocks(markdown string) string {
	return codeBlock.ReplaceAllString(markdown, "")
}

func headingAnchors(markdown string) []string {
	dropped := regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
	var anchors []string
	seen := map[string]int{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(withoutCodeBlocks(markdown), -1) {
		slug := strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		anchor := slug
		if seen[slug] > 0 {
			anchor = fmt.Sprintf("%s-%d", slug, seen[slug])
		}
		seen[slug]++
		anchors = append(anchors, anchor)
	}
	for _, explicit := range regexp.MustCompile(`<a id="([^"]+)">`).FindAllStringSubmatch(markdown, -1) {
		anchors = append(anchors, explicit[1])
	}
	return anchors
}

// resolveLink checks that a link target exists. The target is a path from the repository root, with an optional anchor.
func resolveLink(root fs.FS, target string) error {
	file, anchor, _ := strings.Cut(target, "#")
	if anchor == "" || path.Ext(file) != ".md" {
		_, err := fs.Stat(root, file)
		return err
	}
	text, err := fs.ReadFile(root, file)
	if err != nil {
		return err
	}
	if anchors := headingAnchors(string(text)); !slices.Contains(anchors, anchor) {
		return fmt.Errorf("%s has no anchor %q, only %v", file, anchor, anchors)
	}
	return nil
}

// localLinks returns the targets of a page's relative links, as paths from the root.
func localLinks(file, markdown string) []string {
	var targets []string
	for _, match := range regexp.MustCompile(`\]\(([^):\s]+)\)`).FindAllStringSubmatch(withoutCodeBlocks(markdown), -1) {
		if strings.HasPrefix(match[1], "#") {
			targets = append(targets, file+match[1])
		} else {
			targets = append(targets, path.Join(path.Dir(file), match[1]))
		}
	}
	return targets
}

func TestDocsLinkChecker(t *testing.T) {
	t.Parallel()
	const page = "# The `--flag`, [explained](b.md)\n## Twice\n## Twice\n```sh\n# comment\n[x](code.md)\n```\n" +
		"[x](#the---flag-explained) [x](#twice-1) [x](#twice-2) [x](#comment)\n" +
		"[x](../a/b.md#b) [x](b.md#twice) [x](gone.md) [x](https://example.com/#x)\n"
	root := fstest.MapFS{"a/a.md": {Data: []byte(page)}, "a/b.md": {Data: []byte("# B\n")}}
	broken := slices.DeleteFunc(localLinks("a/a.md", page), func(target string) bool { return resolveLink(root, target) == nil })
	if diff := cmp.Diff([]string{"a/a.md#twice-2", "a/a.md#comment", "a/b.md#twice", "a/gone.md"}, broken); diff != "" {
		t.Errorf("broken links (-want +got):\n%s", diff)
	}
}

func TestDocsLinks(t *testing.T) {
	t.Parallel()
	for file, text := range readFiles(t, `\.md$`) {
		for _, target := range localLinks(file, text) {
			if err := resolveLink(repository(), target); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
}

// Every documentation page that is named in help, errors, comments, manifests or alerts must exist.
func TestDocsNamedInCode(t *testing.T) {
	t.Parallel()
	reference := regexp.MustCompile(`(?:[^\w/]|\.\./)(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
	files := readFiles(t, `\.(go|ya?ml|json|sh|tmpl)$|^(Makefile|Dockerfile|run)$`)
	if !reference.MatchString(files["artifacts/charts/pinnace/monitoring/rules.yaml"]) {
		t.Error("no alert refers to a page")
	}
	for file, text := range files {
		for _, match := range reference.FindAllStringSubmatch(text, -1) {
			if err := resolveLink(repository(), match[1]); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
}

func TestDocsIndexIsComplete(t *testing.T) {
	t.Parallel()
	pages := readFiles(t, `\.md$`)
	listed := []string{"docs/README.md"}
	for _, index := range []string{"docs/README.md", "docs/adr/README.md"} {
		listed = append(listed, localLinks(index, pages[index])...)
	}
	for file := range pages {
		if strings.HasPrefix(file, "docs/") && !slices.Contains(listed, file) {
			t.Errorf("%s is missing from the index", file)
		}
	}
}

func TestDocsMakeTargets(t *testing.T) {
	t.Parallel()
	makefile := readFiles(t, `^Makefile$`)["Makefile"]
	command := regexp.MustCompile("(?m)(?:^|`|\\$ )make ([a-z][a-z0-9-]*)")
	for file, text := range readFiles(t, `\.md$`) {
		for _, match := range command.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(makefile, "\n"+match[1]+":") {
				t.Errorf("%s: the Makefile has no target %q", file, match[1])
			}
		}
	}
}

func TestDocsLinkedTestsExist(t *testing.T) {
	t.Parallel()
	link := regexp.MustCompile(`\[(Test\w+)\]\((\S+_test\.go)\)`)
	for file, text := range readFiles(t, `\.md$`) {
		for _, match := range link.FindAllStringSubmatch(text, -1) {
			source, err := fs.ReadFile(repository(), path.Join(path.Dir(file), match[2]))
			if err != nil || !strings.Contains(string(source), "func "+match[1]+"(") {
				t.Errorf("%s: %s has no %s", file, match[2], match[1])
			}
		}
	}
}

func TestEveryInternalFolderHasAFeature(t *testing.T) {
	skipStyleIfShort(t)
	t.Parallel()
	rows := readLayers(t)
	folders, err := fs.Glob(repository(), "internal/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		if _, listed := rows[folder]; !listed && !isTestSupport(folder) {
			t.Errorf("%s is missing from the table in %s", folder, layersPage)
		}
	}
}

func TestReleaseListIsWellFormed(t *testing.T) {
	t.Parallel()
	files := readFiles(t, `^releases\.txt$`)
	entry := regexp.MustCompile(`^v\d+\.\d+\.\d+ [0-9a-f]{40}\n$`)
	for line := range strings.Lines(files["hack/releases.txt"]) {
		if !entry.MatchString(line) {
			t.Errorf("hack/releases.txt: %q is not a version and a full commit hash", line)
		}
	}
}

// If kind fails, the commands after it must not reach the cluster of the reader's own kubeconfig.
func TestDocsGiveKindItsOwnKubeconfig(t *testing.T) {
	t.Parallel()
	export := regexp.MustCompile(`(?m)^export .*KUBECONFIG=\$PWD/(bin/)?kind\.kubeconfig`)
	kind := regexp.MustCompile(`kind (create cluster|load)`)
	for file, text := range readFiles(t, `\.md$`) {
		for _, block := range codeBlock.FindAllString(text, -1) {
			if at := kind.FindStringIndex(block); at != nil && !export.MatchString(block[:at[0]]) {
				t.Errorf("%s uses a kind cluster without exporting KUBECONFIG first:\n%s", file, block)
			}
		}
	}
}

// The end-to-end tests run the kind tutorial's commands, so the README shows no others for a cluster.
func TestKindTutorialHasTheCommandsOfTheReadme(t *testing.T) {
	t.Parallel()
	pages := readFiles(t, `^(README|kind)\.md$`)
	commands := func(markdown string) (lines []string) {
		for _, block := range codeBlock.FindAllString(markdown, -1) {
			for line := range strings.Lines(block) {
				if command, _, _ := strings.Cut(line, "   # "); !strings.HasPrefix(command, "```") {
					lines = append(lines, strings.TrimSpace(command))
				}
			}
		}
		return lines
	}
	_, quickStart, _ := strings.Cut(pages["README.md"], "\n### Run it in a cluster\n")
	quickStart, _, _ = strings.Cut(quickStart, "\n### ")
	shown, tested := commands(quickStart), commands(pages["docs/tutorials/kind.md"])
	if len(shown) == 0 {
		t.Error("the README has no commands for a cluster")
	}
	for _, command := range shown {
		if !slices.Contains(tested, command) {
			t.Errorf("the kind tutorial lacks the README's command %q", command)
		}
	}
}
