// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/homedir"

	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// Connection holds kubectl's connection flags. It binds them with clientcmd, because the equivalent in
// k8s.io/cli-runtime would link kustomize into the server.
type Connection struct {
	// Fallback is the kubeconfig to use if the user has none.
	Fallback string

	kubeconfig, group string
	overrides         clientcmd.ConfigOverrides
	loaded            atomic.Bool
}

// AddFlags adds the connection flags.
func (c *Connection) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&c.kubeconfig, "kubeconfig", "",
		"Kubeconfig to use. Defaults to $KUBECONFIG, ~/.kube/config, or else the admin.kubeconfig of a local standalone server.")
	flags.StringVar(&c.group, "api-group", "",
		"API group of the CSRs, such as certificates.pinnace.dev, if the cluster serves several. By default it is discovered.")
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	names.ContextOverrideFlags.Namespace = clientcmd.FlagInfo{}
	names.AuthOverrideFlags.Username, names.AuthOverrideFlags.Password = clientcmd.FlagInfo{}, clientcmd.FlagInfo{}
	clientcmd.BindOverrideFlags(&c.overrides, flags, names)
}

// ErrNoConfig means that there is no usable kubeconfig.
var ErrNoConfig = errors.New("cannot load a kubeconfig")

// Connect loads the kubeconfig and discovers the server's groups.
func (c *Connection) Connect(ctx context.Context, report Reporter) (*Client, error) {
	// Report warnings only once, because "certificate renew --watch" reconnects many times.
	warn := report
	if c.loaded.Swap(true) {
		warn = discard
	}
	config, cluster, err := c.load(warn)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoConfig, err)
	}
	client, err := New(ctx, config, c.group, report)
	if err != nil {
		return nil, err
	}
	client.ClusterName = cluster
	return client, nil
}

func discard(string, ...any) {}

// load reads the kubeconfig files that kubectl would use, or c.Fallback if there are none. It also returns the cluster name.
func (c *Connection) load(report Reporter) (*rest.Config, string, error) {
	paths := []string{c.kubeconfig}
	if c.kubeconfig == "" {
		paths = filepath.SplitList(os.Getenv(clientcmd.RecommendedConfigPathEnvVar))
		if len(paths) == 0 {
			paths = []string{filepath.Join(homedir.HomeDir(), clientcmd.RecommendedHomeDir, clientcmd.RecommendedFileName)}
		}
		paths = slices.DeleteFunc(paths, isMissing)
	}
	if len(paths) == 0 && c.mayFallBack() {
		report("No kubeconfig found; using %s", c.Fallback)
		paths = []string{c.Fallback}
	}
	file, err := kubeconfig.LoadWithOverrides(&c.overrides, paths...)
	if err != nil {
		return nil, "", err
	}
	for _, warning := range file.Warnings {
		report("Warning: %s: %s", strings.Join(paths, ", "), warning)
	}
	config, err := file.RESTConfig()
	if !clientcmd.IsEmptyConfig(err) {
		return config, file.Context().Cluster, err
	}
	switch named := os.Getenv(clientcmd.RecommendedConfigPathEnvVar); {
	case len(paths) > 0:
		return nil, "", fmt.Errorf("%s has no current context: set --context or --kubeconfig", strings.Join(paths, ", "))
	case named != "":
		return nil, "", fmt.Errorf("$KUBECONFIG names %s, which does not exist", named)
	}
	return nil, "", errors.New("none found: set --kubeconfig or $KUBECONFIG, or start a standalone server")
}

// mayFallBack reports whether the local admin.kubeconfig may be used. It returns false if the user has specified a kubeconfig, a
// server or an identity. Otherwise a typo could send a request as the administrator, or leak those credentials to another server.
func (c *Connection) mayFallBack() bool {
	user := c.overrides.AuthInfo
	named := os.Getenv(clientcmd.RecommendedConfigPathEnvVar) + c.overrides.ClusterInfo.Server + user.Token + user.ClientCertificate
	return named == "" && c.Fallback != "" && !isMissing(c.Fallback)
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}
