// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// loadClusterKubeconfig loads the file at path or, if path is empty, the files that kubectl would use. An empty contextName selects
// the current context.
func loadClusterKubeconfig(ctx context.Context, path, contextName string) (*kubeconfig.File, error) {
	paths := []string{path}
	if path == "" {
		paths = slices.DeleteFunc(clientcmd.NewDefaultClientConfigLoadingRules().Precedence, func(path string) bool {
			_, err := os.Stat(path)
			return errors.Is(err, os.ErrNotExist)
		})
	}
	file, err := kubeconfig.LoadWithOverrides(&clientcmd.ConfigOverrides{CurrentContext: contextName}, paths...)
	if err != nil {
		return nil, err
	}
	file.Warnings.Log(ctx, strings.Join(paths, ", "))
	return file, nil
}

// parseService parses the value of --service.
func parseService(value string) (types.NamespacedName, error) {
	namespace, name, _ := strings.Cut(value, "/")
	if namespace == "" || name == "" || strings.Contains(name, "/") {
		return types.NamespacedName{}, fmt.Errorf("--service %q must be a namespace and a name, such as %s", value, options.DefaultService)
	}
	return types.NamespacedName{Namespace: namespace, Name: name}, nil
}
