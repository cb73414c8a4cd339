// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/backup"
)

// Backup configures scheduled backups of the data directory.
type Backup struct {
	// Dir is the directory for the backup archives. If it is empty, scheduled backups are disabled.
	Dir string
	// Interval is the time between backups.
	Interval time.Duration
	// Retention is the number of archives to keep, or 0 to keep all.
	Retention int
}

func newBackup() Backup { return Backup{Interval: 24 * time.Hour, Retention: 7} }

func (b *Backup) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&b.Dir, "backup-dir", b.Dir,
		"Directory for scheduled backups, preferably on another disk. Setting it enables the schedule. The archives contain the CA keys, and no data from external etcd.")
	flags.DurationVar(&b.Interval, "backup-interval", b.Interval, "Time between scheduled backups.")
	flags.IntVar(&b.Retention, "backup-retention", b.Retention, "Number of scheduled backups to keep, or 0 to keep all.")
}

func (b *Backup) validate(o *Options) []error {
	if o.Cluster != nil && o.Cluster.BackupCronJob != "" && o.NeedsDataDir() {
		return []error{errors.New("--backup-cronjob requires --etcd-servers: with embedded etcd, use --backup-dir")}
	}
	if b.Dir == "" {
		if *b != newBackup() && *b != (Backup{}) {
			return []error{errors.New("--backup-interval and --backup-retention require --backup-dir")}
		}
		return nil
	}
	var errs []error
	if !o.NeedsDataDir() {
		errs = append(errs, errors.New(`--backup-dir: aggregated mode with --etcd-servers has no local data; use "etcdctl snapshot save"`))
	}
	if err := backup.CheckDestination(o.DataDir, b.Dir); err != nil {
		errs = append(errs, fmt.Errorf("--backup-dir: %w", err))
	}
	if b.Interval < time.Second { // archive names have a resolution of one second
		errs = append(errs, fmt.Errorf("--backup-interval must be at least 1s: %s", b.Interval))
	}
	if b.Retention < 0 {
		errs = append(errs, fmt.Errorf("--backup-retention must not be negative: %d", b.Retention))
	}
	return errs
}
