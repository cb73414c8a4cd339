// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/pflag"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// bootstrapFlags are the flags with which "token create" creates a Kubernetes bootstrap token.
type bootstrapFlags struct{ bootstrap, printKubeconfig bool }

func (f *bootstrapFlags) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.bootstrap, "bootstrap", false, "Create a Kubernetes bootstrap token for kubelets instead, and print it. "+
		"It works for any number of nodes until it expires. The server needs --enable-bootstrap-token-auth.")
	flags.BoolVar(&f.printKubeconfig, "print-kubeconfig", false, "With --bootstrap, print a file for the kubelet's --bootstrap-kubeconfig.")
}

func (f *bootstrapFlags) selected() bool { return f.bootstrap || f.printKubeconfig }

func (f *bootstrapFlags) validate(c *clientCommand, ttl time.Duration, address string) error {
	if !f.bootstrap {
		return errors.New("--print-kubeconfig requires --bootstrap")
	}
	var errs []error
	allowed := []string{"bootstrap", "print-kubeconfig", "server-address", "ttl", "output", "timeout"}
	c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Annotations[connectionAnnotation] == nil && !slices.Contains(allowed, flag.Name) {
			errs = append(errs, fmt.Errorf("--%s cannot be combined with --bootstrap, because a bootstrap token names no certificate", flag.Name))
		}
	})
	if ttl < time.Second {
		errs = append(errs, errors.New("--ttl must be at least 1s"))
	}
	if address != "" && !f.printKubeconfig {
		errs = append(errs, errors.New("with --bootstrap, --server-address requires --print-kubeconfig"))
	}
	return errors.Join(errs...)
}

func (f *bootstrapFlags) create(ctx context.Context, c *clientCommand, ttl time.Duration) error {
	address, _ := c.Flags().GetString("server-address")
	if err := f.validate(c, ttl, address); err != nil {
		return usageError{err}
	}
	var server *url.URL
	if address != "" {
		var err error
		if server, err = caclient.ParseServer(address); err != nil {
			return usageError{fmt.Errorf("--server-address %w", err)}
		}
		address = server.String()
	}
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	if client.InCluster {
		return errors.New("--bootstrap needs a standalone server, but your kubeconfig is for a cluster, where the token could join nodes: use kubeadm there")
	}
	if err := restrictOutput(c.OutOrStdout()); err != nil {
		return err
	}
	if server != nil && !client.Config.Insecure {
		if _, err := client.CheckMachineAddress(ctx, server, true); err != nil {
			return fmt.Errorf("--server-address: %w", err)
		}
	}
	var cluster *clientcmdapi.Cluster
	if f.printKubeconfig {
		if cluster, err = enrollment.BootstrapCluster(ctx, client, address, c.report); err != nil {
			return err
		}
	}
	var result struct {
		caclient.BootstrapToken
		Token      string `json:"token"`
		Kubeconfig string `json:"kubeconfig,omitempty"`
	}
	if result.Token, result.BootstrapToken, err = client.CreateBootstrapToken(ctx, ttl); err != nil {
		return err
	}
	output := result.Token + "\n"
	if cluster != nil {
		content, err := enrollment.BootstrapKubeconfig(cluster, result.Token)
		if err != nil {
			return err
		}
		output, result.Kubeconfig = string(content), string(content)
	}
	if c.json {
		return printJSON(c.OutOrStdout(), result)
	}
	c.report("Created bootstrap token %s, valid until %s", result.ID, printable.Time(result.Expires))
	_, err = fmt.Fprint(c.OutOrStdout(), output)
	return err
}
