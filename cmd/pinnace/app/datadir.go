// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"os"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// dataDirEnv is set by the image and the manifests, so that "kubectl exec" needs no flags.
const dataDirEnv = "PINNACE_DATA_DIR"

// localDataDirFlag adds --data-dir to a command that works on a server's data directory.
func localDataDirFlag(flags *pflag.FlagSet, dir *string) {
	var serverDefault string
	// "pinnace standalone" reports this error.
	if preset, err := options.NewStandalone(); err == nil {
		serverDefault = preset.DataDir
	}
	flags.StringVar(dir, "data-dir", cmp.Or(os.Getenv(dataDirEnv), serverDefault),
		"The server's data directory. $"+dataDirEnv+" overrides the default.")
}
