// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/component-base/term"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// stdioName is the file name that stands for standard input or output.
const stdioName = "-"

type backupOptions struct {
	backup.File
	cluster       installationFlags
	scheduled     string
	listScheduled bool
}

func newBackup() *cobra.Command {
	var o backupOptions
	command := &cobra.Command{
		Use:   "backup FILE",
		Short: "Back up the database and the CAs of a server",
		Long: `Write a checksummed archive with a consistent copy of a server's database and
its keys. Use - for standard output. The file gets mode 0600 either way, but the
output of kubectl exec or docker exec needs umask 077.

For a data directory, run it on the server's machine, as the server's user. The
server may be running or stopped. With external etcd, the archive has only the
certificates and keys.

With --service, it backs up an aggregated installation from any machine: the
objects in etcd, and the Secrets that hold its keys. It runs a temporary pod in
the installation's namespace.

The archive is not encrypted. Anyone who can read it can issue certificates.`,
		Example: `  {program} backup {program}.tar.gz --data-dir=./data
  {program} backup {program}.tar.gz --service={program}-system/{program}
  (umask 077; set -C; kubectl exec {program}-0 -- /{program} backup - > new.tar.gz)`,
		Args: o.validate,
		RunE: o.run,
	}
	flags := command.Flags()
	localDataDirFlag(flags, &o.DataDir)
	flags.BoolVar(&o.Overwrite, "overwrite", false, "Replace FILE if it exists, once the new archive is complete.")
	o.cluster.add(flags)
	flags.BoolVar(&o.listScheduled, "list-scheduled", false, "With --service: list the scheduled backups. Takes no FILE.")
	flags.StringVar(&o.scheduled, "scheduled", "", "With --service: copy the scheduled backup of this name to FILE, instead of taking a new one.")
	return command
}

func (o *backupOptions) validate(cmd *cobra.Command, args []string) error {
	switch err := o.cluster.validate(cmd.Flags()); {
	case err != nil:
		return err
	case cmd.Flags().Changed("scheduled") && o.scheduled == "":
		return usageError{errors.New("--scheduled must name a backup: --list-scheduled shows the names")}
	case !o.listScheduled:
		return oneFileArg(cmd, args)
	case len(args) > 0 || o.scheduled != "":
		return usageError{errors.New("--list-scheduled cannot be combined with FILE or --scheduled")}
	}
	return nil
}

func (o *backupOptions) run(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		o.Path = args[0]
	}
	if o.cluster.service != "" {
		return o.runInCluster(cmd)
	}
	var scratchDirs []string
	if o.Path != stdioName {
		scratchDirs = []string{filepath.Dir(o.Path)}
	}
	if err := writeBackup(cmd, o.File, func(w io.Writer) (backup.Contents, error) {
		return backup.Create(cmd.Context(), o.DataDir, w, progressOf(cmd), scratchDirs...)
	}); err != nil {
		return err
	}
	if err := backup.RecordSuccess(o.DataDir); err != nil {
		cmd.PrintErrf("warning: the server's metrics will not show this backup: %v\n", err)
	}
	return nil
}

// writeBackup sends the output of writeArchive to the file or to standard output.
func writeBackup(cmd *cobra.Command, file backup.File, writeArchive func(io.Writer) (backup.Contents, error)) (err error) {
	var contents backup.Contents
	create := func(w io.Writer) (err error) {
		contents, err = writeArchive(w)
		return err
	}
	destination := file.Path
	switch {
	case file.Path != stdioName:
		err = file.Write(cmd.Context(), create)
	case isTerminal(cmd.OutOrStdout()):
		err = errors.New("standard output is a terminal: redirect it to a file, and run kubectl exec without -t")
	default:
		destination = "standard output"
		if err = restrictOutput(cmd.OutOrStdout()); err == nil {
			err = create(cmd.OutOrStdout())
		}
	}
	if err != nil {
		return err
	}
	cmd.PrintErrf("Wrote the backup to %s.\n", destination)
	printArchiveContents(cmd, contents)
	return nil
}

func printArchiveContents(cmd *cobra.Command, contents backup.Contents) {
	for _, authority := range contents.ExternalKeys {
		defer cmd.PrintErrf("The key of CA %s that is in a device is NOT INCLUDED: back it up with that device's tools.\n", printable.Text(authority))
	}
	if contents.Cluster != nil {
		printClusterContents(cmd, contents)
		return
	}
	database := "NOT INCLUDED: there was no embedded etcd. Use etcdctl and etcdutl for external etcd"
	if contents.DatabaseBytes > 0 {
		database = fmt.Sprintf("%.2f MiB", float64(contents.DatabaseBytes)/(1<<20))
	}
	pki := "NOT INCLUDED: there was no pki directory. In aggregated mode, back up your CA files or Secrets"
	if contents.PKIFiles > 0 {
		pki = fmt.Sprintf("%d files, including private keys", contents.PKIFiles)
	}
	cmd.PrintErrf("  created   %s\n  database  %s\n  PKI       %s\n", contents.CreatedAt.Format(time.RFC3339), database, pki)
}

// progressOf returns a function that prints progress messages. They go to stderr, because the archive may be written to stdout.
func progressOf(cmd *cobra.Command) backup.Progress {
	return func(line string) { cmd.PrintErrln(printable.Text(line)) }
}

func oneFileArg(_ *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return usageError{fmt.Errorf("expected one file name or -, got %q", args)}
	}
	return nil
}

func isTerminal(w io.Writer) bool {
	_, _, err := term.TerminalSize(w)
	return err == nil
}
