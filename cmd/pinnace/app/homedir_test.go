// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestHomeDirIsExpanded(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv(dataDirEnv, "~/env")
	t.Chdir(t.TempDir())
	for command, want := range map[string]string{
		"restore --cancel --data-dir=~/x":                       home + "/x",
		"restore --cancel --data-dir ~":                         "pending in " + home,
		"restore --cancel":                                      home + "/env",
		"restore --cancel --data-dir=./~/x":                     "pending in ./~/x",
		"restore --cancel --data-dir=~no-such-user/x":           "cannot expand ~no-such-user",
		"restore --dry-run ~/backup":                            home + "/backup",
		"restore --dry-run ~no-such-user":                       "open ~no-such-user",
		"ca list --kubeconfig=~/config":                         home + "/config",
		"standalone --secure-port=0 --signers-config=~/signers": home + "/signers",
	} {
		var output strings.Builder
		Execute(t.Context(), strings.Fields(command), &output, &output)
		if !strings.Contains(output.String(), want) {
			t.Errorf("%s: the output lacks %q:\n%s", command, want, &output)
		}
	}
}

func TestPathFlagsAreMarked(t *testing.T) {
	t.Parallel()
	name := regexp.MustCompile(`(file|kubeconfig|-dir|-path|-config)$|^(csr|key|certificate-authority|client-certificate|client-key)$`)
	usage := regexp.MustCompile(`^(Path|File|Directory|PEM|CSV|Kubeconfig) `)
	visitCommands(newCommands(Options{}), func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if seems := name.MatchString(flag.Name) || usage.MatchString(flag.Usage); seems && flag.Value.Type() == "string" && !takesPath(flag) {
				t.Errorf("%s --%s seems to take a path; pass it to markPaths", cmd.CommandPath(), flag.Name)
			}
		})
	})
}

func TestCustomServerMarksItsPaths(t *testing.T) {
	t.Setenv("HOME", "/home/ada")
	var profile, seed string
	root, err := newCustomRoot(Options{Name: "fleet", Setup: func(flags *pflag.FlagSet) OpenFunc {
		flags.StringVar(&profile, "profile", "", "")
		flags.StringVar(&seed, "seed", "", "")
		require.NoError(t, cobra.MarkFlagFilename(flags, "seed"))
		return nil
	}})
	require.NoError(t, err)
	execute(t.Context(), root, strings.Fields("standalone --profile=~/a --seed=~/b --help"), io.Discard, io.Discard)
	if profile != "~/a" || seed != "/home/ada/b" {
		t.Errorf("got --profile=%s --seed=%s, want only the second expanded", profile, seed)
	}
}
