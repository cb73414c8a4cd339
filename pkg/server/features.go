// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"time"

	"github.com/pinnace-io/pinnace/internal/aggregated/crdimport"
	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/apiserver/customresources"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/pki/privateca"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// listFeatures lists everything that plugs into the core server. A feature adds nothing to a server whose options leave it idle.
func listFeatures(o options.CompletedOptions) ([]core.Feature, error) {
	kinds := o.TestKinds()
	ca, err := privateCAConfig(o, kinds)
	return []core.Feature{
		backup.Feature(backupConfig(o)),
		privateca.Feature(ca),
		testkinds.Feature(testkinds.Config{Kinds: kinds, Settings: o.Test, HostWebhooks: o.HostWebhooks(), OIDCIssuer: o.OIDC.IssuerURL}),
		customResources(o),
		serveToPods(o),
		extension(o),
		projection.Feature(projection.Config{
			Namespaces: o.DaemonSetNamespaces, RecommendedLabels: o.DaemonSetRecommendedLabels, Exempt: o.DaemonSetExemptWebhooks,
		}),
		crdimport.Feature(o.ImportCRDs),
	}, err
}

func backupConfig(o options.CompletedOptions) backup.Config {
	config := backup.Config{Dir: o.Backup.Dir, Interval: o.Backup.Interval, Retention: o.Backup.Retention, MoveEmbeddedEtcd: o.MoveEmbeddedEtcd}
	if o.Cluster != nil {
		config.CronJob = o.Cluster.BackupCronJob
	}
	return config
}

func privateCAConfig(o options.CompletedOptions, kinds testkinds.Options) (_ privateca.Config, err error) {
	flags := o.Certificates
	config := privateca.Config{
		SignersFile: o.SignersConfigFile, SignersFileSet: flags.SignersConfigSet, KeyProgramDir: flags.KeyProgramDir,
		Retention: flags.RecordRetention, ShortenRenewed: !flags.RecordRetentionIsSet(),
		CRLAddress: flags.CRLAddress, CRLLifetime: cmp.Or(flags.CRLLifetime, 24*time.Hour),
		ACMEServingSigner: flags.ACME.ServingSigner, IgnoreLosses: o.Test.IgnoreLosses,
	}
	if kinds != nil {
		config.ApproveNodes = true
		if kinds.Aggregated() != nil { // the file is for the aggregated server
			config.SignersFile, config.OnlyKubernetesSigners = "", true
		}
	}
	config.ACMEURL, config.ACMEAddress, err = flags.ACME.Parse(o.SecureServing.BindAddress)
	return config, err
}

func customResources(o options.CompletedOptions) core.Feature {
	switch {
	case o.Cluster != nil:
		return core.Feature{} // the host serves them
	case o.CustomResources:
		return customresources.Feature()
	}
	return customresources.Disabled(o.CustomResourcesSet)
}
