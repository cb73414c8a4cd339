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

// dataDirEnv is the environment variable that holds the default for --data-dir. The image and the manifests set it, so that
// commands run through "kubectl exec" do not need the flag.
const dataDirEnv = "PINNACE_DATA_DIR"

func localDataDirFlag(flags *pflag.FlagSet, dir *string) {
	var serverDefault string
	// The error can be ignored here, because "pinnace standalone" reports it.
	if preset, err := options.NewStandalone(); err == nil {
		serverDefault = preset.DataDir
	}
	flags.StringVar(dir, "data-dir", cmp.Or(os.Getenv(dataDirEnv), serverDefault), localDataDirUsage(dataDirEnv))
	flags.Lookup("data-dir").Annotations = map[string][]string{localDataDirAnnotation: {"true"}}
	markPaths(flags, "data-dir")
}

func localDataDirUsage(env string) string {
	return "The server's data directory. $" + env + " overrides the default."
}

// defaultLocalDataDir returns the data directory that a standalone server on this machine uses by default, or "".
func defaultLocalDataDir(o Options) string {
	if dir := os.Getenv(dataDirEnvOf(programName(o))); dir != "" {
		return dir
	}
	defaults, err := customDefaults(options.NewStandalone, o)
	if err != nil {
		return ""
	}
	return defaults.DataDir
}

const localDataDirAnnotation = "pinnace.dev/local-data-dir"

// dataDirEnvOf returns the environment variable that sets the data directory of the named server, such as FLEET_DATA_DIR.
func dataDirEnvOf(name string) string {
	return strings.ToUpper(strings.ReplaceAll(name, "-", "_")) + "_DATA_DIR"
}

// setLocalDataDir changes the default of --data-dir for a custom server. It affects only flags added by localDataDirFlag.
func setLocalDataDir(flags *pflag.FlagSet, name, serverDefault string) {
	if flag := flags.Lookup("data-dir"); flag != nil && flag.Annotations[localDataDirAnnotation] != nil {
		flag.Usage = localDataDirUsage(dataDirEnvOf(name))
		flag.DefValue = cmp.Or(os.Getenv(dataDirEnvOf(name)), serverDefault)
		_ = flag.Value.Set(flag.DefValue) // a string flag accepts any value
	}
}
