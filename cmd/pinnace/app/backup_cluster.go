// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/aggregated/recovery"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// installationFlags select the aggregated installation that backup, restore and accept-loss work on.
type installationFlags struct {
	service, kubeconfig, context string
	timeout                      time.Duration
}

func (f *installationFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.service, "service", "", "Work on the aggregated installation behind this Service, such as {program}-system/{program}, instead of a data directory.")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "With --service: kubeconfig of the cluster. Defaults to $KUBECONFIG or ~/.kube/config.")
	markPaths(flags, "kubeconfig")
	flags.StringVar(&f.context, "context", "", "With --service: the kubeconfig context to use.")
	durationFlag(flags, &f.timeout, "timeout", 5*time.Minute, "With --service: how long to wait for each step. 0 waits without limit.")
}

// validate rejects a mix of flags for a cluster and for a data directory, which could make the command work on the wrong one.
func (f *installationFlags) validate(flags *pflag.FlagSet) error {
	if !flags.Changed("service") {
		for _, name := range []string{"kubeconfig", "context", "timeout", "scheduled", "list-scheduled", "keys-from-backup"} {
			if flags.Changed(name) {
				return usageError{fmt.Errorf("--%s requires --service, such as --service=%s", name, options.DefaultService)}
			}
		}
		return nil
	}
	if _, err := parseService(f.service); err != nil {
		return usageError{err}
	}
	for _, name := range []string{"data-dir", "on-restart", "cancel", "from-db", "final"} {
		if flags.Changed(name) {
			return usageError{fmt.Errorf("--%s cannot be combined with --service", name)}
		}
	}
	return nil
}

// connect loads the kubeconfig. It also returns a description of the installation that names its cluster.
func (f *installationFlags) connect(cmd *cobra.Command) (_ recovery.Installation, description string, _ error) {
	file, err := loadClusterKubeconfig(cmd.Context(), f.kubeconfig, f.context)
	if err != nil {
		return recovery.Installation{}, "", err
	}
	config, err := file.RESTConfig()
	if clientcmd.IsEmptyConfig(err) {
		err = errors.New("no kubeconfig with a current context found: set --kubeconfig, $KUBECONFIG or --context")
	}
	if err != nil {
		return recovery.Installation{}, "", err
	}
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	service, _ := parseService(f.service) // validate has reported the error
	return recovery.Installation{
		Config: config, Client: client, Service: service, Program: "/" + cmd.Root().Name(),
		Exec: recovery.RemoteExec(config, client), Timeout: f.timeout, Progress: progressOf(cmd),
	}, printable.Text(fmt.Sprintf("%s in cluster %q at %s", f.service, file.Context().Cluster, config.Host)), err
}

func (o *backupOptions) runInCluster(cmd *cobra.Command) error {
	ctx := cmd.Context()
	installation, description, err := o.cluster.connect(cmd)
	if err != nil {
		return err
	}
	if o.listScheduled {
		table, err := installation.ListScheduled(ctx)
		if err != nil {
			return err
		}
		if len(table) == 1 { // only the header
			cmd.PrintErrln("There are no scheduled backups yet.")
			return nil
		}
		for _, line := range table {
			_, _ = fmt.Fprintln(cmd.OutOrStdout(), printable.Text(line))
		}
		return nil
	}
	o.DataDir = ""
	return writeBackup(cmd, o.File, func(w io.Writer) (backup.Contents, error) {
		if o.scheduled != "" {
			cmd.PrintErrf("Copying a scheduled backup of %s\n", description)
			return installation.CopyScheduled(ctx, o.scheduled, w)
		}
		cmd.PrintErrf("Backing up %s\n", description)
		return installation.BackUp(ctx, w)
	})
}

func (o *restoreOptions) runInCluster(cmd *cobra.Command, input *os.File) error {
	installation, description, err := o.cluster.connect(cmd)
	if err != nil {
		return err
	}
	if !o.Overwrite && !o.dryRun {
		return fmt.Errorf("this would replace the data of %s: pass --overwrite to do that, or --dry-run to see the effect", description)
	}
	archive, err := rereadable(input)
	if err != nil {
		return err
	}
	if !o.dryRun {
		cmd.PrintErrf("Restoring %s\n", description)
	}
	result, err := installation.Restore(cmd.Context(), archive, recovery.RestoreOptions{DryRun: o.dryRun, KeysFromBackup: o.keysFromBackup})
	switch {
	case err != nil:
		printCarriedOver(cmd, result.CarriedOver)
		return err
	case o.dryRun:
		cmd.PrintErrf("The archive is intact and fits %s. Nothing was changed; a restore would report the following.\n", description)
	case result.Serving:
		cmd.PrintErrf("Restored %s. The API is available.\n", description)
	default:
		cmd.PrintErrf("Restored the data of %s. The Deployment has no replicas: scale it up to use the data.\n", description)
	}
	printArchiveContents(cmd, result.Contents)
	printCarriedOver(cmd, result.CarriedOver)
	return nil
}

// rereadable returns the content of a file or a pipe. That of a pipe stays in memory, so that no private key is left on disk.
func rereadable(input *os.File) (*io.SectionReader, error) {
	if info, err := input.Stat(); err == nil && info.Mode().IsRegular() {
		return io.NewSectionReader(input, 0, info.Size()), nil
	}
	content, err := io.ReadAll(input)
	return io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))), err
}

func printClusterContents(cmd *cobra.Command, contents backup.Contents) {
	secrets := "none"
	if len(contents.Secrets) > 0 {
		secrets = strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(contents.Secrets)), ", "), ".json", "") + " (private keys)"
	}
	cmd.PrintErrf("  created   %s\n  from      %s\n  database  %d objects in %s\n  Secrets   %s\n", contents.CreatedAt.Format(time.RFC3339),
		printable.Text(contents.Cluster.Service), contents.Objects, printable.Text(strings.ReplaceAll(strings.Join(contents.Cluster.KeyRanges, ", "), "/", "")), printable.Text(secrets))
	if contents.Cluster.GroupSuffix == "" && !slices.Contains(contents.Cluster.KeyRanges, "certificatesigningrequests/") {
		cmd.PrintErrln("Objects of Kubernetes API groups, such as CSRs, are NOT INCLUDED: a backup of the cluster's etcd covers them.")
	}
}

func newBackupHelper(o Options) *cobra.Command {
	helper := recovery.Helper{Groups: o.AllGroups()}
	// The error can be ignored here, because the server commands report it.
	if defaults, err := customDefaults(options.NewAggregated, o); err == nil {
		helper.DefaultService = defaults.Cluster.Service
	}
	command := &cobra.Command{
		Use:    recovery.HelperCommand + " ACTION -- SERVER_ARGS...",
		Hidden: true,
		Short:  "Run a step of a backup or restore inside the cluster",
		Long: `Run a step of "{program} backup --service" or "{program} restore --service" in a pod
that has the server's volumes. Only the action scheduled-backup is meant for
your own manifests: it writes one verified archive, and deletes old ones.`,
		Example: "  {program} backup-helper scheduled-backup --backup-dir=/backups -- aggregated ...",
		Args:    someArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if helper.Keep < 0 {
				return usageError{fmt.Errorf("--keep %d must not be negative", helper.Keep)}
			}
			// Standard error reaches the user, and gRPC logs a warning for each connection attempt that is no longer needed.
			klog.SetLogger(logr.Discard())
			helper.Stdin, helper.Stdout, helper.Progress = cmd.InOrStdin(), cmd.OutOrStdout(), progressOf(cmd)
			return helper.Run(cmd.Context(), args[0], args[1:])
		},
	}
	flags := command.Flags()
	flags.StringVar(&helper.Dir, "backup-dir", "/backups", "Directory of the scheduled backups.")
	markPaths(flags, "backup-dir")
	flags.IntVar(&helper.Keep, "keep", 7, "How many scheduled backups to keep. 0 keeps all.")
	flags.StringVar(&helper.Input, "input", "", "The parameter of the action.")
	return command
}
