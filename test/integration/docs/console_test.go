// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/internal/testing/testserver/serverlog"
)

// runSession runs the steps in one bash process in dir and returns the combined output of each.
func runSession(t *testing.T, dir string, steps []consoleStep) []string {
	t.Helper()
	const end = "=== end of a step ==="
	var script strings.Builder
	for _, step := range steps {
		fmt.Fprintf(&script, "%s\nprintf '%s\\n'\n", step.command, end)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-c", "exec 2>&1 </dev/null\n"+script.String())
	command.Dir = dir
	// Use a new HOME: kubectl caches discovery there by address, and ports are reused.
	command.Env = append(environWithout("KUBECONFIG", "HOME", "KUBECACHEDIR"), "HOME="+t.TempDir(), "TZ=UTC", "LC_ALL=C")
	command.WaitDelay = 10 * time.Second
	printed, err := command.CombinedOutput()
	if err != nil {
		t.Errorf("the last command of the page failed: %v", err)
	}
	outputs := strings.Split(serverlog.WithoutDetectorWarnings(string(printed)), end+"\n")
	if len(outputs) != len(steps)+1 {
		t.Fatalf("got the outputs of %d of the %d commands of the page:\n%s", len(outputs)-1, len(steps), printed)
	}
	return outputs[:len(steps)]
}

func environWithout(names ...string) []string {
	var kept []string
next:
	for _, variable := range os.Environ() {
		for _, name := range names {
			if strings.HasPrefix(variable, name+"=") {
				continue next
			}
		}
		kept = append(kept, variable)
	}
	return kept
}

type consoleStep struct {
	line            int
	command, output string
}

// parseConsole returns the commands of all console blocks of a Markdown document: lines that begin with "$ ", together
// with lines right after them that begin with "> ".
func parseConsole(text string) ([]consoleStep, error) {
	var steps []consoleStep
	inside, first, commandEnded := false, 0, false
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSuffix(line, "\n")
		command, isCommand := strings.CutPrefix(line, "$ ")
		more, continues := strings.CutPrefix(line, "> ")
		switch {
		case !inside:
			inside, first = line == "```console", len(steps)
		case line == "```":
			inside = false
		case isCommand:
			steps = append(steps, consoleStep{line: number, command: command})
			commandEnded = false
		case len(steps) == first:
			return nil, fmt.Errorf("line %d: a console block does not begin with a command: %q", number, line)
		case continues && !commandEnded:
			steps[len(steps)-1].command += "\n" + more
		default:
			steps[len(steps)-1].output += line + "\n"
			commandEnded = true
		}
	}
	if inside {
		return nil, fmt.Errorf("line %d: the last console block has no end", number)
	}
	return steps, nil
}

func checkStep(t *testing.T, page string, step consoleStep, got string) {
	t.Helper()
	if diff := cmp.Diff(strings.Split(normalize(step.output), "\n"), strings.Split(normalize(ts.WithoutProgress(got)), "\n")); diff != "" {
		t.Errorf("%s:%d: %s (-shown +printed):\n%s", page, step.line, step.command, diff)
	}
}

// normalize masks values that differ between runs and trims trailing whitespace.
func normalize(text string) string {
	for _, volatile := range []struct{ pattern, replacement string }{
		{`ready after \d+\.\d\d s`, "ready after SECONDS s"},
		{`https://127\.0\.0\.1:\d+`, "https://127.0.0.1:PORT"},
		{`/\S*/\.pinnace`, "/FOLDER/.pinnace"},
		{`"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"`, `"TIME"`},
		{`X509SHA256=[0-9a-f]{64}`, "X509SHA256=HASH"},
		{`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`, "TIME"},
		{`(?m)^(  UID +)[0-9a-f-]{36}$`, "${1}UID"},
		// Serial numbers vary in length, so mask the column padding as well.
		{`\b[0-9a-f]{28,40}\b *`, "SERIAL "},
		{`(?m)^SERIAL +`, "SERIAL "},
		{`key [0-9a-f]{16}\b`, "key ID"},
		{`(from token|are withdrawn:) [0-9a-z]+\b`, "${1} TOKEN"},
		{`/\S*/\.local/share/`, "/HOME/.local/share/"},
		// The name of a kubelet's CSR is derived from its key, and bootstrap tokens are random.
		{`node-csr-[0-9A-Za-z_-]{43}`, "node-csr-HASH"},
		{`(system:bootstrap:|bootstrap token )[0-9a-z]{6}\b`, "${1}TOKEN"},
		// chart-testing gives a release and its namespace a random suffix.
		{`\bweb-[0-9a-z]{10}\b`, "web-ID"},
		// The width of the AGE column depends on its values.
		{`(?m)(^.* )(AGE|(?:\d+m)?\d+s)(?: +|$)`, "${1}AGE "},
		{`(?m)[ \t]+$`, ""},
		{`\n+$`, ""},
	} {
		text = regexp.MustCompile(volatile.pattern).ReplaceAllString(text, volatile.replacement)
	}
	return text
}

func TestParseConsole(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		text    string
		want    []consoleStep
		wantErr string
	}{
		"commands with and without output": {
			text: "x\n```console\n$ a\n1\n\n2\n$ b\n```\n$ c\n```sh\n$ d\n```\n```console\n$ e\n5\n```\n",
			want: []consoleStep{{line: 3, command: "a", output: "1\n\n2\n"}, {line: 7, command: "b"}, {line: 14, command: "e", output: "5\n"}},
		},
		"a command of two lines, and output that looks like a third": {
			text: "```console\n$ a |\n> b\nc\n> d\n```\n",
			want: []consoleStep{{line: 2, command: "a |\nb", output: "c\n> d\n"}},
		},
		"output without a command": {text: "```console\n$ a\n```\n```console\nb\n```\n", wantErr: `line 5: a console block does not begin with a command: "b"`},
		"a block without an end":   {text: "```console\n$ a\n", wantErr: "line 2: the last console block has no end"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := parseConsole(test.text)
			gotErr := ""
			if err != nil {
				gotErr = err.Error()
			}
			if gotErr != test.wantErr {
				t.Errorf("error %q, want %q", gotErr, test.wantErr)
			}
			if diff := cmp.Diff(test.want, got, cmp.AllowUnexported(consoleStep{})); diff != "" {
				t.Errorf("steps (-want +got):\n%s", diff)
			}
		})
	}
}

func TestNormalize(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		a, b string
		same bool
	}{
		"startup time, port and directory": {
			"Pinnace is ready after 0.30 s, with etcd in /a/.pinnace/etcd.\n https://127.0.0.1:7443\n", "Pinnace is ready after 12.01 s, with etcd in /b/c/.pinnace/etcd.\n https://127.0.0.1:1\n", true,
		},
		"times":                        {`at: "2026-11-30T23:07:10Z"`, `at: "2027-01-02T03:04:05Z"`, true},
		"ages and their column widths": {"NAME   AGE   KIND\na      0s    b\n", "NAME   AGE    KIND\na      1m40s  b", true},
		"an age at the end of a line":  {"NAME  AGE\na     3s\n", "NAME  AGE\na     12s\n", true},
		"white space at ends":          {"a \t\n\nb\n", "a\n\nb\n\n", true},
		"a column":                     {"NAME   AGE   KIND\na      0s    b\n", "NAME   AGE   KIND\na      0s    c\n", false},
		"a duration that isn't an age": {
			"NAME   AGE   DURATION\na      0s    24h\n", "NAME   AGE   DURATION\na      0s    12h\n", false,
		},
		"an empty line":   {"a\n\nb\n", "a\nb\n", false},
		"another address": {"https://127.0.0.1:1\n", "https://0.0.0.0:1\n", false},
		"another file":    {"/a/.pinnace/admin.kubeconfig\n", "/a/.pinnace/kubeconfig\n", false},
		"no time":         {`at: "2026-11-30T23:07:10Z"`, `at: null`, false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if a, b := normalize(test.a), normalize(test.b); (a == b) != test.same {
				t.Errorf("same is %t, want %t: %q, %q", a == b, test.same, a, b)
			}
		})
	}
}
