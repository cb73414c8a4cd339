// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// dataDirEnv sets the default for --data-dir. The image and manifests set it, so "kubectl exec" commands can omit the flag.
const dataDirEnv = "PINNACE_DATA_DIR"

// localDataDirFlag adds --data-dir to a command that works on a server's data directory.
func localDataDirFlag(flags *pflag.FlagSet, dir *string) {
	var serverDefault string
	// Ignore the error, which "pinnace standalone" reports.
	if preset, err := options.NewStandalone(); err == nil {
		serverDefault = preset.DataDir
	}
	flags.StringVar(dir, "data-dir", cmp.Or(os.Getenv(dataDirEnv), serverDefault),
		"The server's data directory. $"+dataDirEnv+" overrides the default.")
	flags.Lookup("data-dir").Annotations = map[string][]string{localDataDirAnnotation: {"true"}}
}

// defaultLocalDataDir returns the data directory that a standalone server on this machine uses by default, or "".
func defaultLocalDataDir(o Options) string {
	if dir := os.Getenv(dataDirEnvOf(cmp.Or(o.Name, "pinnace"))); dir != "" {
		return dir
	}
	defaults, err := extended(options.NewStandalone, o)
	if err != nil {
		return ""
	}
	return defaults.DataDir
}

// localDataDirAnnotation marks the flags that localDataDirFlag adds.
const localDataDirAnnotation = "pinnace.dev/local-data-dir"

// dataDirEnvOf returns a custom server's equivalent of dataDirEnv.
func dataDirEnvOf(name string) string {
	return strings.ToUpper(strings.ReplaceAll(name, "-", "_")) + "_DATA_DIR"
}

// setLocalDataDir sets a custom server's default for a --data-dir flag that localDataDirFlag added.
func setLocalDataDir(flags *pflag.FlagSet, name, serverDefault string) {
	if flag := flags.Lookup("data-dir"); flag != nil && flag.Annotations[localDataDirAnnotation] != nil {
		flag.DefValue = cmp.Or(os.Getenv(dataDirEnvOf(name)), serverDefault)
		_ = flag.Value.Set(flag.DefValue) // a string flag accepts any value
	}
}
