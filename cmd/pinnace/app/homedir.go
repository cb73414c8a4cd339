// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var pathFlag = regexp.MustCompile(`(file|kubeconfig|-dir|-path|-config)$|^(csr|key|certificate-authority|client-certificate|client-key)$`)

// expandHomeDirs makes all commands expand a leading ~ in their path flags and arguments. This is needed because shells do not
// expand the ~ in --flag=~/x, and systemd and container runtimes never expand it.
func expandHomeDirs(root *cobra.Command) {
	visitCommands(root, func(cmd *cobra.Command) {
		for _, flags := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
			flags.VisitAll(func(flag *pflag.Flag) {
				if _, done := flag.Value.(pathValue); !done && flag.Value.Type() == "string" && pathFlag.MatchString(flag.Name) {
					flag.Value = pathValue{flag.Value}
				}
			})
		}
		run := cmd.RunE
		if run == nil || cmd.DisableFlagParsing {
			return
		}
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			var errs []error
			cmd.Flags().VisitAll(func(flag *pflag.Flag) {
				// A default from the environment may contain ~.
				if value, ok := flag.Value.(pathValue); ok && !flag.Changed && strings.HasPrefix(value.String(), "~") {
					errs = append(errs, value.Set(value.String()))
				}
			})
			for i, arg := range args {
				if cmd.Annotations[childAnnotation] != "" {
					break
				}
				if expanded, err := expandHome(arg); err == nil {
					args[i] = expanded
				} else if arg == "~" || strings.Contains(arg, "/") { // a plain file name such as ~old.tar.gz is not an error
					errs = append(errs, err)
				}
			}
			if err := errors.Join(errs...); err != nil {
				return usageError{err}
			}
			return run(cmd, args)
		}
	})
}

type pathValue struct{ pflag.Value }

func (v pathValue) Set(path string) error {
	path, err := expandHome(path)
	if err != nil {
		return err
	}
	return v.Value.Set(path)
}

func expandHome(path string) (string, error) {
	first, _, _ := strings.Cut(path, "/")
	name, found := strings.CutPrefix(first, "~")
	if !found {
		return path, nil
	}
	home, err := os.UserHomeDir()
	if name != "" {
		var account *user.User
		if account, err = user.Lookup(name); err == nil {
			home = account.HomeDir
		}
	}
	if err != nil {
		return "", fmt.Errorf("cannot expand %s: %w; use an absolute path, or ./%s for a name that begins with ~", first, err, path)
	}
	return home + path[len(first):], nil
}
