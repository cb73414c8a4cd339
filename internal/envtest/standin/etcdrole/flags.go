// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcdrole

import (
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// config is the result of etcd's command line.
type config struct {
	dataDir, address string
	database         Database
}

// singleDash matches a flag with one dash, which etcd treats like one with two.
var singleDash = regexp.MustCompile(`^-[a-z]`)

// parseFlags returns the values that it could parse, even on error.
func parseFlags(args []string) (c config, _ error) {
	flags := pflag.NewFlagSet(Role, pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.StringVar(&c.dataDir, "data-dir", "", "")
	urls := flags.StringSlice("listen-client-urls", nil, "")
	settings := &c.database.Settings
	flags.BoolVar(&settings.NoFsync, "unsafe-no-fsync", false, "")
	flags.UintVar(&settings.MaxRequestBytes, "max-request-bytes", 0, "")
	flags.UintVar(&settings.MaxTxnOps, "max-txn-ops", 0, "")
	flags.StringVar(&settings.AutoCompactionMode, "auto-compaction-mode", "", "")
	flags.StringVar(&settings.AutoCompactionRetention, "auto-compaction-retention", "", "")
	// These flags concern peers, logs and tuning, which a test cannot observe through the Kubernetes API.
	IgnoreFlags(flags, `advertise-client-urls
		backend-batch-interval backend-batch-limit backend-bbolt-freelist-type compaction-batch-limit
		election-timeout heartbeat-interval initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
		grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout max-concurrent-streams metrics
		listen-peer-urls log-format log-level log-outputs logger max-snapshots max-wals name quota-backend-bytes
		snapshot-catchup-entries snapshot-count wal-dir warning-apply-duration warning-unary-request-duration
		watch-progress-notify-interval experimental-watch-progress-notify-interval`,
		`debug enable-grpc-gateway enable-pprof enable-v2 force-new-cluster initial-election-tick-advance pre-vote
		socket-reuse-address socket-reuse-port strict-reconfig-check`)

	var errs []error
	args = slices.Clone(args)
	for i := range args {
		if singleDash.MatchString(args[i]) {
			args[i] = "-" + args[i]
		}
		if name, _, _ := strings.Cut(args[i], "="); strings.HasPrefix(name, "--") && flags.Lookup(name[2:]) == nil {
			errs = append(errs, fmt.Errorf("etcd flag %s is not supported; set TEST_ASSET_ETCD to a real etcd", name))
		}
	}
	errs = append(errs, flags.Parse(args))
	if len(*urls) > 0 {
		if parsed, err := url.Parse((*urls)[0]); err == nil && parsed.Scheme == "http" {
			c.address = parsed.Host
		}
	}
	var err error
	c.database.DataDir, err = filepath.Abs(filepath.Join(c.dataDir, "pinnace"))
	return c, errors.Join(append(errs, err)...)
}
