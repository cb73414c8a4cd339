// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"math"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"
	cliflag "k8s.io/component-base/cli/flag"
	logsapi "k8s.io/component-base/logs/api/v1"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// Parse applies command-line arguments to the options, and returns the first parse error. It accepts the flags that AddFlags
// registers. Options whose flags are not given keep their values.
func (o *Options) Parse(args []string) error {
	_, flags := o.flags()
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	return nil
}

func (o *Options) flags() (cliflag.NamedFlagSets, *pflag.FlagSet) {
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, name := range sets.Order {
		all.AddFlagSet(sets.FlagSets[name])
	}
	return sets, all
}

// AddFlags registers all flags, grouped into help sections. Flags from k8s.io/apiserver keep their names, and are omitted
// if they have no effect in Pinnace.
func (o *Options) AddFlags(sets *cliflag.NamedFlagSets) {
	if o.setup != nil && o.setup.flags != nil && o.setup.flags.HasFlags() {
		sets.FlagSet(SetupSection).AddFlagSet(o.setup.flags)
	}
	o.addBuiltinFlags(sets)
	if o.testKinds != nil {
		flags := sets.FlagSet(testkinds.FlagSection)
		o.testKinds.AddFlags(flags)
		pick(flags, o.Admission.AddFlags, "admission-control-config-file")
		pick(flags, o.SecureServing.AddFlags, "tls-sni-cert-key")
		pick(flags, o.ServerRun.AddUniversalFlags,
			"emulated-version", "min-compatibility-version", "emulation-forward-compatible", "runtime-config-emulation-forward-compatible")
	}
}

func (o *Options) addBuiltinFlags(sets *cliflag.NamedFlagSets) {
	if o.Cluster != nil {
		o.Cluster.addFlags(sets.FlagSet("Cluster"))
		o.addProjectionFlags(sets.FlagSet("Cluster"))
		o.addImportFlags(sets.FlagSet("Cluster"))
	}
	o.addStorageFlags(sets.FlagSet("Storage"))

	apis := sets.FlagSet("APIs")
	apis.BoolVar(&o.AllowPrivileged, "allow-privileged", o.AllowPrivileged,
		"If true, allow privileged containers in pod templates.")
	switch {
	case o.extension.usesEventTTL():
		apis.DurationVar(&o.EventTTL, "event-ttl", o.EventTTL,
			"Amount of time to retain Events, and other transient objects whose kind sets no TTL, after their last change. 0 retains them indefinitely.")
	case o.Cluster == nil:
		apis.DurationVar(&o.EventTTL, "event-ttl", o.EventTTL, "Amount of time to retain Events after their last change. 0 retains them indefinitely.")
	}
	if o.Cluster == nil {
		apis.BoolVar(&o.CustomResources, "enable-custom-resources", o.CustomResources,
			"If true, serve CustomResourceDefinitions and admission webhooks. The server then connects to the webhook URLs that they name. "+
				"Once any are stored, the server starts only if this flag is set, to true or false.")
		track(apis.Lookup("enable-custom-resources"), &o.CustomResourcesSet)
		apis.StringSliceVar(&o.Controllers, "controllers", o.Controllers, controllersUsage(o.extension.controllerNames()))
		apis.StringVar(&o.SignersConfigFile, "signers-config", o.SignersConfigFile,
			"File that configures signers and automatic CSR approval. This SignersConfiguration also sets CSR retention, and is "+
				"reloaded when it changes. By default the server's CA signs for the kubernetes.io signers, separate CAs for pinnace.dev/serving, /client and /peer, and approval is manual. "+
				"After a startup with a file, the server starts only if this flag is set; an empty value returns to the default.")
		track(apis.Lookup("signers-config"), &o.Certificates.SignersConfigSet)
	} else {
		apis.StringVar(&o.SignersConfigFile, "signers-config", o.SignersConfigFile,
			"File that configures signers for CSRs and pod certificates. This SignersConfiguration also sets automatic approval and "+
				"CSR retention, and is reloaded when it changes. Without it, Pinnace does not approve, sign or delete CSRs.")
	}
	if !o.extension.OmitBuiltinAPIs {
		o.Certificates.addFlags(apis)
	}
	pick(apis, o.ServerRun.AddUniversalFlags, "feature-gates")

	serving := sets.FlagSet("Serving")
	pick(serving, o.SecureServing.AddFlags,
		"tls-cert-file", "tls-private-key-file", "tls-min-version", "tls-cipher-suites", "tls-curve-preferences", "http2-max-streams-per-connection")
	serving.Lookup("tls-min-version").Usage = "Minimum TLS version supported: VersionTLS12 (the default) or VersionTLS13."
	if o.Cluster != nil {
		pick(serving, o.SecureServing.AddFlags, "disable-http2-serving")
		serving.Lookup("disable-http2-serving").Usage = "If true, serve HTTP/1.1 only. Requests may then fail during a rolling update."
	}
	serving.Lookup("tls-cert-file").Usage = "PEM serving certificate or chain. Replaces the generated certificate, and is reloaded when it changes."
	serving.IPVar(&o.SecureServing.BindAddress, "bind-address", o.SecureServing.BindAddress,
		"IP address to listen on. Use 0.0.0.0 or :: for all interfaces.")
	serving.IntVar(&o.SecureServing.BindPort, "secure-port", o.SecureServing.BindPort,
		"HTTPS port, or 0 for any free port. The address is printed at startup.")
	serving.StringSliceVar(&o.ServingNames, "serving-names", o.ServingNames,
		"Additional DNS names and IP addresses for the generated serving certificate. Comma-separated.")
	pick(serving, o.ServerRun.AddUniversalFlags,
		"cors-allowed-origins", "external-hostname", "goaway-chance", "livez-grace-period", "max-mutating-requests-inflight",
		"max-requests-inflight", "min-request-timeout", "request-timeout", "shutdown-delay-duration",
		"shutdown-send-retry-after", "shutdown-watch-termination-grace-period", "storage-initialization-timeout",
		"strict-transport-security-directives")
	if o.Cluster != nil {
		serving.Lookup("goaway-chance").Usage = "Fraction of requests, from 0 (off) to 0.02, that make kube-apiserver reconnect, at most once a minute. " +
			"That spreads the load across replicas, but fails some writes with 503. Set it only if clients retry them."
	}
	pick(serving, o.Features.AddFlags, "enable-priority-and-fairness")

	if o.Authentication != nil {
		authentication := sets.FlagSet("Authentication")
		o.Authentication.addFlags(authentication)
		o.OIDC.addFlags(authentication)
		o.TokenWebhook.addFlags(authentication)
		o.PodLogins.addFlags(authentication)
	}
	if o.Cluster == nil {
		sets.FlagSet("Authorization").StringVar(&o.AuthorizationConfigFile, "authorization-config", o.AuthorizationConfigFile,
			"File with an AuthorizationConfiguration: webhook authorizers to call before or after RBAC. Reloaded when it changes.")
	}
	pick(sets.FlagSet("Admission"), o.Admission.AddFlags, "enable-admission-plugins", "disable-admission-plugins")
	o.Audit.AddFlags(sets.FlagSet("Audit"))
	observability := sets.FlagSet("Observability")
	pick(observability, o.Features.AddFlags, "profiling", "contention-profiling", "debug-socket-path")
	o.Tracing.AddFlags(observability)
	logsapi.AddFlags(o.Logs, sets.FlagSet("Logs"))
	overrideUsage(sets)
	for _, flags := range sets.FlagSets {
		userfile.ExtendDurationFlags(flags, userfile.AllowNegative)
	}
}

func (o *Options) addStorageFlags(storage *pflag.FlagSet) {
	storage.StringVar(&o.DataDir, "data-dir", o.DataDir,
		"Directory for the server's data. It holds embedded etcd and, in standalone mode, the certificates and the admin kubeconfig. Created if it does not exist.")
	storage.Var((*byteCount)(&o.QuotaBytes), "etcd-quota-bytes",
		"Storage quota of embedded etcd, in bytes or as a quantity such as 2Gi. Above it, only revoking, deleting and CA rotation are accepted. Also assumed for an external etcd that does not report its quota.")
	storage.StringSliceVar(&o.Etcd.StorageConfig.Transport.ServerList, "etcd-servers", o.Etcd.StorageConfig.Transport.ServerList,
		"External etcd endpoints to use instead of embedded etcd. A comma-separated list of scheme://host:port.")
	pick(storage, o.Etcd.AddFlags,
		"etcd-prefix", "etcd-cafile", "etcd-certfile", "etcd-keyfile", "etcd-compaction-interval",
		"encryption-provider-config", "encryption-provider-config-automatic-reload", "delete-collection-workers")
	track(storage.Lookup("etcd-prefix"), &o.EtcdPrefixSet)
	if o.Cluster == nil {
		storage.BoolVar(&o.MoveEmbeddedEtcd, "move-embedded-etcd", o.MoveEmbeddedEtcd,
			"Before starting, move the database in --data-dir to --etcd-servers, where --etcd-prefix must be empty. Does nothing after the move.")
	}
	o.Backup.addFlags(storage)
	if o.Cluster != nil && o.extension.StoresNothing() {
		// The flags remain valid, so that a server keeps starting when it stops storing its last kind.
		storage.VisitAll(func(flag *pflag.Flag) { flag.Hidden = true })
	}
}

// overrideUsage replaces upstream help texts that are incomplete or wrong for Pinnace.
func overrideUsage(sets *cliflag.NamedFlagSets) {
	const inflight = " In aggregated mode, the sum of both in-flight limits is the total concurrency limit."
	for name, usage := range map[string]string{
		"audit-log-path":                 "File to write the audit log to, or - for standard output.",
		"audit-policy-file":              "File with an audit Policy. Defaults to the output of \"pinnace audit-policy\".",
		"enable-priority-and-fairness":   "If true, requests over the in-flight limits wait in per-user queues. If false, they get 429 immediately.",
		"encryption-provider-config":     "File with an EncryptionConfiguration for encrypting resources in etcd.",
		"etcd-prefix":                    "Prefix of all keys in etcd. A standalone server needs this flag if the default prefix holds a Kubernetes cluster.",
		"max-mutating-requests-inflight": "Maximum number of mutating requests in flight, or 0 for no limit." + inflight,
		"max-requests-inflight":          "Maximum number of non-mutating requests in flight, or 0 for no limit." + inflight,
		"tls-private-key-file":           "PEM private key for --tls-cert-file.",
		"v":                              "Log verbosity. At 0, the text format logs only warnings, errors and progress.",
	} {
		for _, flags := range sets.FlagSets {
			if flag := flags.Lookup(name); flag != nil {
				flag.Usage = usage
			}
		}
	}
}

// pick adds a subset of upstream's flags to a flag set. The addAll function registers the upstream flags, and the names select
// the subset. Unknown names are skipped. TestFlags fails if upstream removes a flag.
func pick(flags *pflag.FlagSet, addAll func(*pflag.FlagSet), names ...string) {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	addAll(all)
	for _, name := range names {
		if flag := all.Lookup(name); flag != nil {
			flags.AddFlag(flag)
		}
	}
}

// track records whether a flag is given, even with its default value.
func track(flag *pflag.Flag, given *bool) { flag.Value = cliflag.NewTracker(flag.Value, given) }

// byteCount is an integer flag that also takes a quantity, which users know from Kubernetes' manifests.
type byteCount int64

// Set implements pflag.Value.
func (b *byteCount) Set(text string) error {
	quantity, err := resource.ParseQuantity(text)
	if err != nil || quantity.CmpInt64(math.MaxInt64) > 0 {
		return errors.New("must be a number of bytes, or a quantity such as 8Gi")
	}
	*b = byteCount(quantity.Value())
	return nil
}

// String implements pflag.Value.
func (b *byteCount) String() string { return fmt.Sprint(int64(*b)) }

// Type implements pflag.Value.
func (*byteCount) Type() string { return "quantity" }
