// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"maps"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const testingPage = "docs/development/testing.md"

type makeTarget struct {
	prerequisites []string
	// commands has the recipe, and the text of the scripts that it names.
	commands string
	// isCheck is true for a target with a recipe that is listed under "Tests" or whose name marks it as a check.
	isCheck bool
}

type makeTargets map[string]makeTarget

func readMakeTargets(t *testing.T) makeTargets {
	t.Helper()
	files := readFiles(t, `^Makefile$|\.sh$`)
	rule := regexp.MustCompile(`(?m)^([a-z][a-z0-9-]*):([^=#\n]*)(?:##.*)?\n((?:\t.*\n)*)`)
	scriptName := regexp.MustCompile(`hack/[\w/-]+\.sh`)
	targets := makeTargets{}
	for section := range strings.SplitSeq(files["Makefile"], "\n##@ ") {
		for _, match := range rule.FindAllStringSubmatch(section, -1) {
			name, recipe := match[1], match[3]
			listedAsCheck := strings.HasPrefix(section, "Tests") || strings.HasPrefix(name, "test-") || strings.HasPrefix(name, "verify-")
			target := makeTarget{prerequisites: strings.Fields(match[2]), commands: recipe, isCheck: listedAsCheck && recipe != ""}
			for _, script := range scriptName.FindAllString(recipe, -1) {
				target.commands += files[script]
			}
			targets[name] = target
		}
	}
	return targets
}

// reachedBy returns the targets among the arguments of make, and their prerequisites.
func (m makeTargets) reachedBy(args ...string) sets.Set[string] {
	reached := sets.New[string]()
	for _, arg := range args {
		if target, ok := m[arg]; ok {
			reached = reached.Union(m.reachedBy(target.prerequisites...))
			reached.Insert(arg)
		}
	}
	return reached
}

// targetsOfCI returns the targets that the gate or the full run makes.
func targetsOfCI(t *testing.T, targets makeTargets) sets.Set[string] {
	t.Helper()
	calls := slices.Concat(runCI(t, "").makeCalls, runCI(t, "", "full").makeCalls)
	return targets.reachedBy(strings.Fields(strings.Join(calls, " "))...)
}

// manualTargets returns the targets in the first column of the table of manual checks.
func manualTargets(t *testing.T) sets.Set[string] {
	t.Helper()
	_, section, _ := strings.Cut(readFiles(t, `^testing\.md$`)[testingPage], "\n### Manual checks\n")
	section, _, _ = strings.Cut(section, "\n#")
	manual := sets.New[string]()
	for _, row := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1) {
		for _, match := range regexp.MustCompile("`make ([a-z0-9-]+)`").FindAllStringSubmatch(row, -1) {
			manual.Insert(match[1])
		}
	}
	return manual
}

func TestEveryCheckRunsInCIOrIsManual(t *testing.T) {
	t.Parallel()
	targets := readMakeTargets(t)
	automatic := targetsOfCI(t, targets)
	others := sets.New[string]()
	for name, target := range targets {
		if target.isCheck && !automatic.Has(name) {
			others.Insert(name)
		}
	}
	if diff := cmp.Diff(sets.List(manualTargets(t)), sets.List(others)); diff != "" {
		t.Errorf("add each check to .ci/run, in full_run unless it is quick, or else to %s#manual-checks (-listed +in neither run):\n%s", testingPage, diff)
	}
}

func TestEveryTestPackageHasATarget(t *testing.T) {
	t.Parallel()
	targets := readMakeTargets(t)
	var patterns []packagePattern
	for name := range targetsOfCI(t, targets).Union(manualTargets(t)) {
		patterns = append(patterns, testedPatterns(targets[name].commands)...)
	}
	modules := readFiles(t, `^go\.mod$`)
	untested := sets.New[string]()
	for file := range readFiles(t, `_test\.go$`) {
		dir := path.Dir(file)
		module := dir
		for modules[path.Join(module, "go.mod")] == "" {
			module = path.Dir(module)
		}
		tested := slices.ContainsFunc(patterns, func(p packagePattern) bool { return p.module == module && p.matches(dir) })
		// The tests in testdata are input to other tests.
		if !tested && !strings.Contains(file, "/testdata/") {
			untested.Insert(dir)
		}
	}
	for _, dir := range sets.List(untested) {
		t.Errorf("no target runs all tests in %s; add one without -run to the Makefile, and to .ci/run or %s#manual-checks", dir, testingPage)
	}
}

// packagePattern is an argument of go test, such as "./...", and the directory of the module in which it runs.
type packagePattern struct{ module, pattern string }

func (p packagePattern) matches(dir string) bool {
	root, recursive := strings.CutSuffix(p.pattern, "/...")
	root = path.Join(p.module, root)
	return dir == root || (recursive && (root == "." || isWithin(dir, root)))
}

// testedPatterns finds the packages that shell commands test without a -run flag.
func testedPatterns(commands string) []packagePattern {
	// go_test and kube_go are the functions in hack/test.sh and hack/lib.sh.
	commands = strings.NewReplacer("\\\n", " ", "go_test ", "go test ", "kube_go ", "go -C hack/kube ").Replace(commands)
	goTest := regexp.MustCompile(`(?m)^[^#\n]*?(?:cd (\S+) && )?\bgo(?: -C (\S+))? test (.*)`)
	var patterns []packagePattern
	for _, match := range goTest.FindAllStringSubmatch(commands, -1) {
		module, args := path.Join(".", match[1], match[2]), match[3]
		if strings.Contains(" "+args, " -run") {
			continue
		}
		for arg := range strings.FieldsSeq(args) {
			// A script that changes to a variable directory runs "go test ." there, and not in the root.
			if strings.HasPrefix(arg, "./") || (arg == "." && module != ".") {
				patterns = append(patterns, packagePattern{module, arg})
			}
		}
	}
	return patterns
}

func TestTestedPatterns(t *testing.T) {
	t.Parallel()
	const commands = `
		# go test ./comment
		go -C a test -count=1 . \
		  ./b
		go -C c test ./... -run=TestOne
		(cd d && go_test name ./... "$@")
		go vet ./e
		go test ./f/... example.com/controller-runtime`
	want := []packagePattern{{"a", "."}, {"a", "./b"}, {"d", "./..."}, {".", "./f/..."}}
	if diff := cmp.Diff(want, testedPatterns(commands), cmp.AllowUnexported(packagePattern{})); diff != "" {
		t.Errorf("patterns (-want +got):\n%s", diff)
	}
}

// The gate runs these packages only in the quick run, which would skip a slow test.
func TestQuickRunSkipsNothingThatTheGateLeavesToIt(t *testing.T) {
	t.Parallel()
	list := regexp.MustCompile(`(?m)^whole_in_quick=\((.*)\)$`).FindStringSubmatch(readFiles(t, `^test\.sh$`)["hack/test.sh"])
	if list == nil {
		t.Fatal("hack/test.sh has no whole_in_quick")
	}
	expanded, err := exec.CommandContext(t.Context(), "bash", "-c", "echo "+list[1]).Output()
	require.NoError(t, err)
	for file, source := range readFiles(t, `_test\.go$`) {
		for pattern := range strings.FieldsSeq(string(expanded)) {
			if (packagePattern{".", pattern}).matches(path.Dir(file)) && strings.Contains(source, "require.Long(") {
				t.Errorf("the gate skips a Long test in %s; use require.FullRun, or remove %s from whole_in_quick in hack/test.sh", file, pattern)
			}
		}
	}
}

// A test that calls require.Extended is skipped in every run that does not name it.
func TestExtendedTestsAreSelected(t *testing.T) {
	t.Parallel()
	commands := readMakeTargets(t)["test-custom-server"].commands
	extended := regexp.MustCompile(`\nfunc (Test\w+)\(.*\n(?:\t.*\n|\n)*?\trequire\.Extended\(`)
	for source := range maps.Values(readFiles(t, `_test\.go$`)) {
		for _, match := range extended.FindAllStringSubmatch(source, -1) {
			if !strings.Contains(commands, match[1]) {
				t.Errorf("hack/test-custom-server.sh does not run %s", match[1])
			}
		}
	}
}
