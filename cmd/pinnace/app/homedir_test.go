// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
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

func TestPathFlagsAreRecognized(t *testing.T) {
	t.Parallel()
	visitCommands(newCommands(Options{}), func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			for _, start := range []string{"Path ", "File ", "Directory ", "PEM ", "CSV ", "Kubeconfig "} {
				if strings.HasPrefix(flag.Usage, start) && flag.Value.Type() == "string" && !pathFlag.MatchString(flag.Name) {
					t.Errorf("%s --%s seems to take a path; add it to pathFlag", cmd.CommandPath(), flag.Name)
				}
			}
		})
	})
}
