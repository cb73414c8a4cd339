// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/printable"
)

type acceptLossOptions struct {
	losses  binding.Losses
	dataDir string
	cluster installationFlags
}

func newAcceptLoss() *cobra.Command {
	var o acceptLossOptions
	command := &cobra.Command{
		Use:   "accept-loss",
		Short: "Go on without a lost database or lost CA keys",
		Long: `Let a server go on although its database or a CA key is missing or was exchanged.
Until then, a standalone server does not start, and an aggregated one suspends
the affected CAs. If you have a backup, use "{program} restore" instead.

With --database, the CA keys use the present database, which lacks their
revocations: every certificate that was revoked is valid again. With --keys, a
CA whose key is missing gets a new one: its clients must trust the new root.
A CA with another key needs both flags, because the database may lack the
revocations of that key.

For a data directory, stop the server first. The command applies once, to the
next startup. With --service, running replicas apply it within seconds.`,
		Example: `  {program} accept-loss --database --data-dir=./data
  {program} accept-loss --keys --service={program}-system/{program}`,
		Args: o.validate,
		RunE: o.run,
	}
	flags := command.Flags()
	flags.BoolVar(&o.losses.Database, "database", false, "Accept the loss of the database, with its revocations.")
	flags.BoolVar(&o.losses.Keys, "keys", false, "Accept the loss of every CA key that is missing. For one that was exchanged, add --database.")
	localDataDirFlag(flags, &o.dataDir)
	o.cluster.add(flags)
	return command
}

func (o *acceptLossOptions) validate(cmd *cobra.Command, args []string) error {
	switch err := errors.Join(noArgs(cmd, args), o.cluster.validate(cmd.Flags())); {
	case err != nil:
		return err
	case o.dataDir == "":
		return usageError{errors.New("--data-dir must not be empty")}
	case o.losses == binding.Losses{}:
		return usageError{errors.New("say what is lost, as in the server's error: --database, --keys or both")}
	}
	return nil
}

func (o *acceptLossOptions) run(cmd *cobra.Command, _ []string) error {
	accept := o.acceptInDataDir
	if o.cluster.service != "" {
		accept = o.acceptInCluster
	}
	if err := accept(cmd); err != nil {
		return err
	}
	if o.losses.Database {
		cmd.PrintErrf("warning: if the CA keys had another database, the certificates that it revoked become valid again. "+
			"In that case, revoke them again, or run \"%s ca replace --all\"\n", cmd.Root().Name())
	}
	if o.losses.Keys {
		cmd.PrintErrln("Give the new roots to the clients of the lost CAs, and request their certificates again.")
	}
	if !o.losses.Database {
		cmd.PrintErrln("A CA whose key was exchanged needs --keys and --database together, because the database may lack the revocations of that key.")
	}
	return nil
}

func (o *acceptLossOptions) acceptInDataDir(cmd *cobra.Command) (err error) {
	ctx := cmd.Context()
	if !datadir.Exists(filepath.Join(o.dataDir, datadir.LockName)) && !datadir.HasCA(o.dataDir) && !datadir.HasDatabase(o.dataDir) {
		return fmt.Errorf("no server has used %s: check --data-dir, or pass --service for an aggregated server", o.dataDir)
	}
	lock, err := etcd.LockDir(ctx, o.dataDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	// A pending restore would replace the claim.
	if err := backup.ApplyPending(ctx, o.dataDir); err != nil {
		return err
	}
	if err := binding.Accept(ctx, binding.DataDir(o.dataDir), o.losses); err != nil {
		return err
	}
	cmd.PrintErrf("The next standalone server that starts in %s accepts the loss.\n", printable.Text(o.dataDir))
	return nil
}

func (o *acceptLossOptions) acceptInCluster(cmd *cobra.Command) error {
	installation, description, err := o.cluster.connect(cmd)
	if err != nil {
		return err
	}
	switch applied, err := installation.AcceptLoss(cmd.Context(), o.losses); {
	case err != nil:
		return err
	case applied:
		cmd.PrintErrf("A replica of %s has accepted the loss. The others follow within 10 seconds.\n", description)
	default:
		cmd.PrintErrf("No replica of %s is ready. The next one that starts accepts the loss.\n", description)
	}
	return nil
}
