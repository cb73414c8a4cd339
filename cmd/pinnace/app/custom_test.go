// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// A custom server's commands must not default to Pinnace's data directory, or they could overwrite its data.
func TestCustomServerDataDir(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", "/data")
	t.Setenv("PINNACE_DATA_DIR", "/pinnace")
	for _, env := range []string{"", "/env"} {
		t.Setenv("MY_API_DATA_DIR", env)
		root, err := newCustomRoot(Options{Name: "my-api"})
		require.NoError(t, err)
		visitCommands(root, func(cmd *cobra.Command) {
			want := "/data/my-api"
			if isServer := cmd.Flags().Lookup(helpAllFlag) != nil; env != "" && !isServer {
				want = env
			}
			if flag := cmd.Flags().Lookup("data-dir"); flag != nil && (flag.Value.String() != want || flag.DefValue != want) {
				t.Errorf("%s: --data-dir is %s with the default %s, want %s", cmd.CommandPath(), flag.Value, flag.DefValue, want)
			}
		})
	}
}

func TestInvalidOptions(t *testing.T) {
	t.Parallel()
	run := func(context.Context, *rest.Config) error { return nil }
	plugin := func(io.Reader) (admission.Interface, error) { return admission.NewHandler(), nil }
	for want, o := range map[string]Options{
		`the server needs a Name`:                   {},
		`server name "../a" must be`:                {Name: "../a"},
		`OmitBuiltinAPIs requires`:                  {Name: "a", OmitBuiltinAPIs: true},
		`group "" must have`:                        {Name: "a", Groups: []registry.Group{{}}},
		`admission plugin "P" must have`:            {Name: "a", AdmissionPlugins: []AdmissionPlugin{{Name: "P"}}},
		`admission plugin name "PodSecurity" is`:    {Name: "a", AdmissionPlugins: []AdmissionPlugin{{Name: "PodSecurity", New: plugin}}},
		`controller name "-c": `:                    {Name: "a", Controllers: []Controller{{Name: "-c", Run: run}}},
		`controller "c" must have`:                  {Name: "a", Controllers: []Controller{{Name: "c"}}},
		`controller name "c" is already in use`:     {Name: "a", Controllers: []Controller{{Name: "c", Run: run}, {Name: "c", Run: run}}},
		`controller name "namespace" is already in`: {Name: "a", Controllers: []Controller{{Name: "namespace", Run: run}}},
	} {
		var out output
		if code := Run(t.Context(), []string{"version"}, &out, &out, o); code != exitFailure {
			t.Errorf("%s: exit code is %d, want %d", want, code, exitFailure)
		}
		checkOutput(t, "output", out.String(), `^error: invalid app.Options: `+want)
	}
}

func TestCustomServerHelpHasItsName(t *testing.T) {
	t.Parallel()
	// These names are the same in every server.
	fixed := regexp.MustCompile(`pinnace\.dev|pinnace-(serving|client|peer)|CA "pinnace"|PINNACE_TOKEN`)
	other := regexp.MustCompile(`(?i).*(pinnace|\{program\}).*`)
	for _, o := range []Options{{Name: "fleet"}, {Name: "fleet", OmitBuiltinAPIs: true, Groups: registry.Groups()[:1]}} {
		root, err := newCustomRoot(o)
		require.NoError(t, err)
		visitCommands(root, func(cmd *cobra.Command) {
			texts := []string{cmd.Short, cmd.Long, cmd.Example}
			cmd.Flags().VisitAll(func(flag *pflag.Flag) { texts = append(texts, flag.Usage) })
			help := strings.Join(texts, "\n")
			for _, line := range other.FindAllString(fixed.ReplaceAllString(help, ""), -1) {
				t.Errorf("%s: write the program's name as {program} or {Program} in: %s", cmd.CommandPath(), line)
			}
			if want := `Replacing the CA "pinnace"`; cmd.CommandPath() == "fleet ca replace" && !strings.Contains(help, want) {
				t.Errorf("%s: the help lacks %q:\n%s", cmd.CommandPath(), want, help)
			}
		})
	}
}
