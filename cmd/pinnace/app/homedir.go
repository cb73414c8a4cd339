// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// markPaths declares that the named flags take a path. It skips those that the set lacks, as a server's does in the other mode.
func markPaths(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		_ = cobra.MarkFlagFilename(flags, name)
	}
}

// markServerPaths is markPaths for the flags of a server, most of which k8s.io/apiserver defines as plain strings.
func markServerPaths(flags *pflag.FlagSet) {
	markPaths(flags, strings.Fields(`admission-control-config-file audit-log-path audit-policy-file audit-webhook-config-file
		authentication-config authentication-token-webhook-config-file authorization-config backup-dir cert-dir client-ca-file data-dir
		debug-socket-path encryption-provider-config etcd-cafile etcd-certfile etcd-keyfile key-program-dir kubeconfig kubeconfig-dir
		oidc-ca-file pod-login-kubeconfig proxy-client-cert-file proxy-client-key-file requestheader-client-ca-file
		service-account-signing-key-file signers-config tls-cert-file tls-private-key-file token-auth-file tracing-config-file`)...)
}

// takesPath goes by cobra's annotations, so that a custom server can mark its own flags too.
func takesPath(flag *pflag.Flag) bool {
	_, file := flag.Annotations[cobra.BashCompFilenameExt]
	_, dir := flag.Annotations[cobra.BashCompSubdirsInDir]
	return (file || dir) && flag.Value.Type() == "string"
}

// expandHomeDirs makes all commands expand a leading ~ in their path flags and arguments. This is needed because shells do not
// expand the ~ in --flag=~/x, and systemd and container runtimes never expand it.
func expandHomeDirs(root *cobra.Command) {
	visitCommands(root, func(cmd *cobra.Command) {
		for _, flags := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
			flags.VisitAll(func(flag *pflag.Flag) {
				if _, done := flag.Value.(pathValue); !done && takesPath(flag) {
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
