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
)

// stdioName is the file name that stands for standard input or output.
const stdioName = "-"

func newBackup() *cobra.Command {
	var file backup.File
	command := &cobra.Command{
		Use:   "backup FILE",
		Short: "Back up the database and the CAs of a server",
		Long: `Write a checksummed archive with a consistent snapshot of embedded etcd and the
certificates and keys in the data directory. Use - for standard output.

Run it on the server's machine, as the server's user. The server may be running
or stopped. With external etcd, the archive has only the certificates and keys.

The archive is not encrypted. Anyone who can read it can issue certificates.`,
		Example: `  pinnace backup pinnace.tar.gz --data-dir=./data
  (umask 077; set -C; kubectl exec pinnace-0 -- /pinnace backup - > new.tar.gz)`,
		Args: oneFileArg,
		RunE: func(cmd *cobra.Command, args []string) error {
			file.Path = args[0]
			return runBackup(cmd, file)
		},
	}
	localDataDirFlag(command.Flags(), &file.DataDir)
	command.Flags().BoolVar(&file.Overwrite, "overwrite", false, "Replace FILE if it exists, once the new archive is complete.")
	return command
}

func runBackup(cmd *cobra.Command, file backup.File) (err error) {
	var contents backup.Contents
	var scratchDirs []string
	if file.Path != stdioName {
		scratchDirs = []string{filepath.Dir(file.Path)}
	}
	create := func(w io.Writer) (err error) {
		contents, err = backup.Create(cmd.Context(), file.DataDir, w, progressOf(cmd), scratchDirs...)
		return err
	}
	destination := file.Path
	switch {
	case file.Path != stdioName:
		err = file.Write(cmd.Context(), create)
	case isTerminal(cmd.OutOrStdout()):
		err = errors.New("standard output is a terminal: redirect it to a file, and run kubectl exec without -t")
	default:
		destination, err = "standard output", create(cmd.OutOrStdout())
	}
	if err != nil {
		return err
	}
	cmd.PrintErrf("Wrote the backup to %s.\n", destination)
	printArchiveContents(cmd, contents)
	if err := backup.RecordSuccess(file.DataDir); err != nil {
		cmd.PrintErrf("warning: the server's metrics will not show this backup: %v\n", err)
	}
	return nil
}

func printArchiveContents(cmd *cobra.Command, contents backup.Contents) {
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
	return func(line string) { cmd.PrintErrln(line) }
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
