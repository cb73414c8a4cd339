// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

type restoreOptions struct {
	backup.Restorer
	cluster                                installationFlags
	dryRun, fromDB, cancel, keysFromBackup bool
}

func newRestore() *cobra.Command {
	var o restoreOptions
	command := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore a data directory or a cluster installation from a backup",
		Long: `Restore the database, certificates and keys from an archive that "{program}
backup" or a schedule wrote. Use - for standard input. The archive is verified
before any data is changed.

For a data directory, stop the server first, or pass --on-restart. External
etcd is not restored. The revision is bumped so that clients relist; the system
clock must be correct.

With --service, it restores the objects and Secrets of an aggregated
installation, restarts its replicas, and waits until the API is available. If
it is interrupted, the replicas wait until you run it again.

What the replaced data has revoked or retired stays so, and its newer CA keys
and certificate records are kept. RBAC is rolled back. If that data is lost, a
standalone server gets a new admin.kubeconfig, and other client certificates can
neither log in nor renew until you run "{program} certificate resume-renewals".
To move a server without that, back it up once it has stopped, and pass --final.`,
		Example: `  {program} restore {program}.tar.gz --data-dir=./data
  {program} restore {program}.tar.gz --service={program}-system/{program} --overwrite
  {program} restore {program}.tar.gz --dry-run`,
		Args: o.validate,
		RunE: o.run,
	}
	flags := command.Flags()
	localDataDirFlag(flags, &o.DataDir)
	flags.BoolVar(&o.Overwrite, "overwrite", false, "Replace existing data. That of a data directory is kept in <data-dir>/replaced-<time>.")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Only verify the archive and print what it contains. With --service, also print what would change.")
	flags.BoolVar(&o.OnRestart, "on-restart", false, "Prepare the restore while the server runs. Its next startup applies it.")
	flags.BoolVar(&o.cancel, "cancel", false, "Discard the restore that --on-restart prepared. Takes no FILE.")
	flags.BoolVar(&o.fromDB, "from-db", false, "FILE is an etcd snapshot or a member/snap/db file. Restores only the database.")
	flags.BoolVar(&o.Final, "final", false,
		"FILE is the last state of a server that has stopped for good, as in a move. Logins and renewals are not put on hold.")
	o.cluster.add(flags)
	flags.BoolVar(&o.keysFromBackup, "keys-from-backup", false, "With --service: use the backup's keys even if they have been retired or replaced since.")
	return command
}

func (o *restoreOptions) validate(cmd *cobra.Command, args []string) error {
	switch err := o.cluster.validate(cmd.Flags()); {
	case err != nil:
		return err
	case o.DataDir == "":
		return usageError{errors.New("--data-dir must not be empty")}
	case o.cancel && (len(args) > 0 || o.dryRun || o.fromDB || o.OnRestart || o.Overwrite || o.Final):
		return usageError{errors.New("--cancel can be combined only with --data-dir")}
	case o.cancel:
		return nil
	case o.dryRun && o.fromDB:
		return usageError{errors.New("--dry-run cannot be combined with --from-db: restore into a new --data-dir instead")}
	}
	return oneFileArg(cmd, args)
}

func (o *restoreOptions) run(cmd *cobra.Command, args []string) error {
	ctx := cmd.Context()
	o.Progress = progressOf(cmd)
	if o.cancel {
		if err := backup.CancelPending(ctx, o.DataDir); err != nil {
			return err
		}
		cmd.PrintErrf("Canceled the pending restore of %s.\n", o.DataDir)
		return nil
	}
	input, err := openInput(args[0])
	if err != nil {
		return err
	}
	defer func() { _ = input.Close() }() // the input was only read, so a close error does not matter
	if o.cluster.service != "" {
		return o.runInCluster(cmd, input)
	}
	var result backup.Result
	switch {
	case o.dryRun:
		result.Contents, err = backup.Verify(ctx, input, o.Progress)
	case o.fromDB:
		result, err = o.FromDatabase(ctx, input)
	default:
		result, err = o.FromArchive(ctx, input)
	}
	if err != nil {
		return err
	}
	o.printResult(cmd, result)
	return nil
}

func openInput(name string) (*os.File, error) {
	if name != stdioName {
		return os.Open(name)
	}
	if isTerminal(os.Stdin) {
		return nil, errors.New("standard input is a terminal: redirect it from a file, and run kubectl exec with -i but without -t")
	}
	return os.Stdin, nil
}

func (o *restoreOptions) printResult(cmd *cobra.Command, result backup.Result) {
	switch {
	case o.dryRun:
		cmd.PrintErrln("The archive is intact.")
	case o.OnRestart:
		cmd.PrintErrf("Prepared the restore of %s. Restart the server now to apply it.\n", o.DataDir)
	default:
		cmd.PrintErrf("Restored %s. Start the server with --data-dir=%[1]s\n", o.DataDir)
	}
	if !o.fromDB {
		printArchiveContents(cmd, result.Contents)
	}
	if result.Revision > 0 {
		cmd.PrintErrf("  revision  %d\n", result.Revision)
	}
	if o.OnRestart && !o.dryRun {
		cmd.PrintErrln("Startup keeps what the server has revoked or retired until then, and logs the result.")
	}
	printCarriedOver(cmd, result.CarriedOver)
	isDefault := func(name string) bool {
		return slices.ContainsFunc(signers.Standalone().Authorities, func(a signers.Authority) bool { return a.Name == name })
	}
	if custom := slices.DeleteFunc(result.Authorities, isDefault); len(custom) > 0 {
		cmd.PrintErrf("warning: the backup does not include the signers file. Unless the server gets it with --signers-config, these CAs are unused: %s\n",
			printable.Text(strings.Join(custom, ", ")))
	}
	if result.Replaced != "" {
		cmd.PrintErrf("The previous data is in %s. Delete it when you no longer need it.\n", result.Replaced)
	}
}

func printCarriedOver(cmd *cobra.Command, carried backup.CarriedOver) {
	for _, note := range carried.Notes {
		cmd.PrintErrln(printable.Text(note))
	}
	for _, warning := range carried.Warnings {
		cmd.PrintErrf("warning: %s\n", printable.Text(warning))
	}
}
