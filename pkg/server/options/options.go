// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package options defines the settings and flags of a Pinnace server.
//
// This package is meant for import by other modules.
//
// Start with the defaults of a mode, from [NewStandalone] or [NewAggregated]. A custom server adds its API groups,
// admission plugins and controllers with [Options.Extend]. Then set fields directly, or through [Options.AddFlags] or
// [Options.Parse]. Finally, call [Options.Complete] and [CompletedOptions.Validate], which also reads the files that the
// options name, and pass the result to server.NewConfig.
package options

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/features"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/logs"
	logsapi "k8s.io/component-base/logs/api/v1"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

const (
	// DefaultPort is the default HTTPS port.
	DefaultPort = 7443
	// StoragePrefix is the default etcd key prefix. kube-apiserver uses the same prefix, so either server can read the other's data.
	StoragePrefix = "/registry"
	// DefaultQuota is the default storage quota of embedded etcd, in bytes. It is the largest that etcd recommends.
	DefaultQuota = 8 << 30
)

// Options are the settings of one server. The zero value is not usable: call NewStandalone or NewAggregated, change
// fields, and then call Complete.
type Options struct {
	// DataDir holds embedded etcd, the server's certificates and the admin kubeconfig. It is created if it does not exist.
	DataDir string
	// QuotaBytes is the storage quota of embedded etcd.
	QuotaBytes int64
	// EtcdPrefixSet is true if the prefix in Etcd was chosen explicitly. Otherwise a standalone server does not start if
	// StoragePrefix holds a Kubernetes cluster.
	EtcdPrefixSet bool
	// MoveEmbeddedEtcd makes a standalone server move the database in DataDir to external etcd before it starts.
	MoveEmbeddedEtcd bool
	// Backup configures scheduled backups.
	Backup Backup
	// ServingNames are additional DNS names and IP addresses for the generated serving certificate.
	ServingNames []string

	// Controllers selects the in-process controllers, in kube-controller-manager's syntax: "*" enables all, and "-name"
	// disables one. It must be empty in aggregated mode.
	Controllers []string

	// SignersConfigFile is the path of a SignersConfiguration, which defines the signers, automatic CSR approval and CSR
	// retention. It is reloaded when it changes. If empty, standalone mode uses the built-in configuration, and aggregated
	// mode runs no signers.
	SignersConfigFile string

	// Certificates configures the retention of certificate records and the serving of CRLs.
	Certificates Certificates
	// DaemonSetNamespaces lists the namespaces in which DaemonSets of the suffixed API group (such as apps.pinnace.dev) run pods. It
	// requires Cluster.GroupSuffix.
	DaemonSetNamespaces []string

	// DaemonSetRecommendedLabels makes the native copies of those DaemonSets keep the labels app.kubernetes.io/instance and managed-by.
	DaemonSetRecommendedLabels bool
	// DaemonSetExemptWebhooks names the webhooks and policies for native DaemonSets that do not get the authors' requests.
	DaemonSetExemptWebhooks []string
	// EventTTL is how long Events are retained after their last change, in whole seconds. 0 retains them indefinitely. It
	// also applies to transient kinds that set no TTL of their own.
	EventTTL time.Duration

	// CustomResources serves CustomResourceDefinitions and their custom resources, and admission webhook configurations.
	// It is off by default, because webhooks make the process that holds the CA keys open connections.
	// It must be false in aggregated mode.
	CustomResources bool
	// CustomResourcesSet is true if CustomResources was chosen explicitly. Otherwise a server without custom resources does not
	// start if its database has CustomResourceDefinitions or webhook configurations.
	CustomResourcesSet bool
	// ImportCRDs names groups of the Extension whose objects are copied from the cluster's CustomResourceDefinitions at startup.
	// It applies only in aggregated mode.
	ImportCRDs []string

	// AllowPrivileged allows privileged containers in pod templates.
	AllowPrivileged bool

	// AuthorizationConfigFile is the path of an AuthorizationConfiguration, which adds webhook authorizers to RBAC. It is
	// ignored in aggregated mode.
	AuthorizationConfigFile string

	// LoopbackHTTP2 makes the watches of the server's own clients share a connection, which saves memory and TLS
	// handshakes if there are many kinds. It can delay a graceful shutdown by a second.
	LoopbackHTTP2 bool
	// Test is for use by Pinnace's test servers.
	Test testsettings.Server

	// Cluster configures aggregated mode. It is nil in standalone mode.
	Cluster *Cluster
	// Authentication configures authentication in standalone mode. It is nil in aggregated mode.
	Authentication *Authentication
	// OIDC, TokenWebhook and PodLogins let other services vouch for bearer tokens. They are ignored in aggregated mode.
	OIDC         OIDC
	TokenWebhook TokenWebhook
	PodLogins    PodLogins

	// The remaining fields are upstream options from k8s.io/apiserver and k8s.io/component-base. If Etcd lists no servers,
	// embedded etcd is used.
	ServerRun     *genericoptions.ServerRunOptions
	SecureServing *genericoptions.SecureServingOptionsWithLoopback
	Etcd          *genericoptions.EtcdOptions
	Admission     *genericoptions.AdmissionOptions
	Audit         *genericoptions.AuditOptions
	Features      *genericoptions.FeatureOptions
	Tracing       *genericoptions.TracingOptions
	Logs          *logsapi.LoggingConfiguration

	extension Extension
	// testKinds is nil except in test servers.
	testKinds    testkinds.Options
	hostWebhooks *core.Webhooks
	// setup is nil until Extend is called.
	setup *setup
}

// NewStandalone returns the default options of standalone mode. The server listens on 127.0.0.1, generates its own
// certificates, and stores objects in embedded etcd in kube-apiserver's format.
func NewStandalone() (*Options, error) {
	if err := prepareGates(); err != nil {
		return nil, err
	}
	o := &Options{
		DataDir:        defaultDataDir("pinnace"),
		QuotaBytes:     DefaultQuota,
		Backup:         newBackup(),
		Certificates:   newCertificates(),
		Controllers:    []string{allControllers},
		EventTTL:       time.Hour,
		ServerRun:      genericoptions.NewServerRunOptions(),
		SecureServing:  genericoptions.NewSecureServingOptions().WithLoopback(),
		Authentication: newAuthentication(),
		OIDC:           newOIDC(),
		TokenWebhook:   newTokenWebhook(),
		Etcd:           genericoptions.NewEtcdOptions(storagebackend.NewDefaultConfig(StoragePrefix, nil)),
		Admission:      newAdmission(),
		Audit:          genericoptions.NewAuditOptions(),
		Features:       genericoptions.NewFeatureOptions(),
		Tracing:        genericoptions.NewTracingOptions(),
		Logs:           logs.NewOptions(),
	}
	o.SecureServing.BindAddress = net.IPv4(127, 0, 0, 1)
	o.SecureServing.BindPort = DefaultPort
	o.SecureServing.ServerCert.CertDirectory = ""
	o.SecureServing.ServerCert.PairName = ""
	o.Etcd.DefaultStorageMediaType = runtime.ContentTypeProtobuf
	o.Etcd.StorageConfig.CompactionInterval = 5 * time.Minute
	o.Features.EnableProfiling = false
	o.ServerRun.ShutdownWatchTerminationGracePeriod = 5 * time.Second
	return o, nil
}

func newAdmission() *genericoptions.AdmissionOptions {
	o := genericoptions.NewAdmissionOptions()
	o.Plugins = admission.Plugins()
	o.RecommendedPluginOrder = admission.Order()
	o.DefaultOffPlugins = sets.New(admission.DefaultOff()...)
	return o
}

// prepareGates registers the logging feature gates and enables ShardedListAndWatch by default. The gates are process-wide,
// so later calls have no effect. --feature-gates overrides the defaults.
func prepareGates() error {
	if setGates() == nil {
		return nil
	}
	// Retry once, because the first attempt fails if another server in this process registers the gates at the same time.
	return setGates()
}

func setGates() error {
	gates := utilfeature.DefaultMutableFeatureGate
	if _, known := gates.GetAll()[logsapi.ContextualLogging]; !known {
		if err := logsapi.AddFeatureGates(gates); err != nil {
			return fmt.Errorf("adding the logging feature gates: %w", err)
		}
	}
	if _, exists := gates.GetAll()[features.ShardedListAndWatch]; !exists {
		return nil // an earlier server emulates a version without it
	}
	// Query a copy, because --emulated-version warns when it changes a gate that has been queried.
	if gates.DeepCopy().Enabled(features.ShardedListAndWatch) || gates.ExplicitlySet(features.ShardedListAndWatch) {
		return nil
	}
	if err := gates.OverrideDefault(features.ShardedListAndWatch, true); err != nil {
		return fmt.Errorf("enabling feature gate %s: %w", features.ShardedListAndWatch, err)
	}
	return nil
}

// defaultDataDir follows the XDG Base Directory Specification. Without a home directory, it returns a relative path.
func defaultDataDir(name string) string {
	if dir := os.Getenv("XDG_DATA_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, name)
	}
	if home, err := os.UserHomeDir(); err == nil {
		return filepath.Join(home, ".local", "share", name)
	}
	return name + "-data"
}

// CompletedOptions are options whose derived fields are set. They can only be obtained from Complete.
type CompletedOptions struct {
	*completedOptions
}

type completedOptions struct {
	Options
}

// Complete applies the feature gates and returns a copy of the options with the derived fields set. If --feature-gates is
// invalid, the error also includes the validation errors, so that the user can fix all of them at once.
func (o *Options) Complete() (CompletedOptions, error) {
	if o.CustomResources && o.Admission != nil {
		standalone.EnableWebhooks(o.Admission)
	}
	if err := o.ServerRun.ComponentGlobalsRegistry.Set(); err != nil {
		// Validate the rest with an empty registry, because this one would report the same error again.
		empty := basecompatibility.NewComponentGlobalsRegistry()
		_ = empty.Set() // it has nothing that could fail, and would log a warning without the call
		rest := *o
		rest.ServerRun = new(*o.ServerRun)
		rest.ServerRun.ComponentGlobalsRegistry = empty
		flags := "--feature-gates"
		if o.testKinds != nil {
			flags += " or --emulated-version"
		}
		return CompletedOptions{}, errors.Join(fmt.Errorf("%s: %w", flags, err), errors.Join(rest.validate()...))
	}
	completed := *o
	if o.DataDir != "" {
		dir, err := filepath.Abs(o.DataDir)
		if err != nil {
			return CompletedOptions{}, fmt.Errorf("--data-dir %q is not a path: %w", o.DataDir, err)
		}
		completed.DataDir = dir
	}
	// As in kube-apiserver, keep enough watch history for a client to start a watch after the slowest possible list.
	storage := *o.Etcd
	storage.StorageConfig.EventsHistoryWindow = max(storage.StorageConfig.EventsHistoryWindow, o.ServerRun.RequestTimeout+15*time.Second)
	completed.Etcd = &storage
	var err error
	if completed.Cluster, err = o.Cluster.complete(); err != nil {
		return CompletedOptions{}, err
	}
	return CompletedOptions{&completedOptions{Options: completed}}, nil
}

// Extension returns the Extension that was passed to Extend, or the zero value if Extend was not called.
func (o *Options) Extension() Extension { return o.extension }

// Embedded reports whether the server uses embedded etcd.
func (o *Options) Embedded() bool {
	return len(o.Etcd.StorageConfig.Transport.ServerList) == 0
}

// NeedsDataDir reports whether the server stores anything on disk: embedded etcd, or the certificates of standalone mode.
func (o *Options) NeedsDataDir() bool { return o.Embedded() || o.Cluster == nil }

// KubeconfigPath returns the path of the admin kubeconfig.
func (c CompletedOptions) KubeconfigPath() string {
	return filepath.Join(c.DataDir, "admin.kubeconfig")
}

// Validate returns all validation errors, joined. Each one names its flag.
func (c CompletedOptions) Validate() error { return errors.Join(c.validate()...) }
