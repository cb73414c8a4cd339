// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newStandalone(t *testing.T) *Options {
	t.Helper()
	o, err := NewStandalone()
	require.NoError(t, err)
	return o
}

// wantFlags lists the flags of standalone mode and their defaults, by help section. TestFlags fails if a Kubernetes
// upgrade adds, removes or changes one of them, so that the change gets reviewed.
func wantFlags() map[string][]string {
	return map[string][]string{
		"Storage": {
			"backup-dir=", "backup-interval=24h0m0s", "backup-retention=7",
			"data-dir=/xdg/pinnace", "delete-collection-workers=1", "encryption-provider-config=",
			"encryption-provider-config-automatic-reload=false", "etcd-cafile=", "etcd-certfile=",
			"etcd-compaction-interval=5m0s", "etcd-keyfile=", "etcd-prefix=/registry", "etcd-quota-bytes=8589934592",
			"etcd-servers=[]",
			"move-embedded-etcd=false",
		},
		"APIs":      {"acme-address=", "acme-serving-signer=pinnace.dev/serving", "acme-url=", "allow-privileged=false", "certificate-record-retention=720h0m0s", "controllers=[*]", "crl-address=", "crl-lifetime=24h0m0s", "enable-custom-resources=false", "event-ttl=1h0m0s", "feature-gates=", "key-program-dir=", "signers-config="},
		"Admission": {"disable-admission-plugins=[]", "enable-admission-plugins=[]"},
		"Serving": {
			"bind-address=127.0.0.1", "cors-allowed-origins=[]", "enable-priority-and-fairness=true", "external-hostname=",
			"goaway-chance=0", "http2-max-streams-per-connection=0", "livez-grace-period=0s",
			"max-mutating-requests-inflight=200", "max-requests-inflight=400", "min-request-timeout=1800",
			"request-timeout=1m0s", "secure-port=7443", "serving-names=[]", "shutdown-delay-duration=0s",
			"shutdown-send-retry-after=false", "shutdown-watch-termination-grace-period=5s",
			"storage-initialization-timeout=1m0s", "strict-transport-security-directives=[]", "tls-cert-file=",
			"tls-cipher-suites=[]", "tls-curve-preferences=[]", "tls-min-version=", "tls-private-key-file=",
		},
		"Authentication": {
			"allow-any-proxy-name=false", "anonymous-auth=true", "api-audiences=[https://kubernetes.default.svc]", "authentication-config=",
			"authentication-token-webhook-cache-ttl=2m0s", "authentication-token-webhook-config-file=", "authentication-token-webhook-version=v1beta1",
			"client-ca-file=", "enable-bootstrap-token-auth=false",
			"oidc-ca-file=", "oidc-client-id=", "oidc-groups-claim=", "oidc-groups-prefix=", "oidc-issuer-url=", "oidc-required-claim=",
			"oidc-signing-algs=[RS256]", "oidc-username-claim=sub", "oidc-username-prefix=", "pod-login-kubeconfig=", "pod-login-service=",
			"requestheader-allowed-names=[]", "requestheader-client-ca-file=",
			"requestheader-extra-headers-prefix=[X-Remote-Extra-]", "requestheader-group-headers=[X-Remote-Group]",
			"requestheader-uid-headers=[X-Remote-Uid]", "requestheader-username-headers=[X-Remote-User]", "token-auth-file=",
		},
		"Authorization": {"authorization-config="},
		"Audit": {
			"audit-log-batch-buffer-size=10000", "audit-log-batch-max-size=1", "audit-log-batch-max-wait=0s",
			"audit-log-batch-throttle-burst=0", "audit-log-batch-throttle-enable=false", "audit-log-batch-throttle-qps=0",
			"audit-log-compress=false", "audit-log-format=json", "audit-log-maxage=366", "audit-log-maxbackup=100",
			"audit-log-maxsize=100", "audit-log-mode=blocking", "audit-log-path=", "audit-log-truncate-enabled=false",
			"audit-log-truncate-max-batch-size=10485760", "audit-log-truncate-max-event-size=102400",
			"audit-log-version=audit.k8s.io/v1", "audit-policy-file=",
			"audit-webhook-batch-buffer-size=10000", "audit-webhook-batch-initial-backoff=10s",
			"audit-webhook-batch-max-size=400", "audit-webhook-batch-max-wait=30s", "audit-webhook-batch-throttle-burst=15",
			"audit-webhook-batch-throttle-enable=true", "audit-webhook-batch-throttle-qps=10", "audit-webhook-config-file=",
			"audit-webhook-initial-backoff=10s", "audit-webhook-mode=batch", "audit-webhook-truncate-enabled=false",
			"audit-webhook-truncate-max-batch-size=10485760", "audit-webhook-truncate-max-event-size=102400",
			"audit-webhook-version=audit.k8s.io/v1",
		},
		"Observability": {
			"contention-profiling=false", "debug-socket-path=", "profiling=false", "tracing-config-file=",
		},
		"Logs": {
			"log-flush-frequency=5s", "log-text-info-buffer-size=0", "log-text-split-stream=false", "logging-format=text",
			"v=0", "vmodule=",
		},
	}
}

func TestFlags(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", "/xdg")
	sets, all := newStandalone(t).flags()
	got := map[string][]string{}
	for name, set := range sets.FlagSets {
		set.VisitAll(func(flag *pflag.Flag) {
			value := flag.DefValue
			if flag.Name == "feature-gates" {
				value = "" // its default reflects the process-wide gates, which other tests change
			}
			got[name] = append(got[name], flag.Name+"="+value)
		})
	}
	if diff := cmp.Diff(wantFlags(), got); diff != "" {
		t.Errorf("flags and their defaults (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"Storage", "APIs", "Serving", "Authentication", "Authorization", "Admission", "Audit", "Observability", "Logs"}, sets.Order); diff != "" {
		t.Errorf("sections (-want +got):\n%s", diff)
	}
	all.VisitAll(func(flag *pflag.Flag) {
		if flag.Usage == "" {
			t.Errorf("--%s has no usage", flag.Name)
		}
	})
}

// omittedFlags returns the upstream flags that standalone mode omits, each with the reason.
func omittedFlags() map[string]string {
	const (
		backend  = "determined by internal/etcd"
		emulated = "version emulation is not supported"
	)
	return map[string]string{
		"default-watch-cache-size":      "deprecated, without effect",
		"enable-garbage-collector":      "always enabled, as is kube-apiserver's default",
		"etcd-count-metric-poll-period": backend,
		"etcd-db-metric-poll-interval":  backend,
		"etcd-healthcheck-timeout":      backend,
		"etcd-readycheck-timeout":       backend,
		"etcd-servers-overrides":        backend,
		"lease-reuse-duration-seconds":  "only Events have a TTL",
		"storage-backend":               backend,
		"storage-media-type":            "always protobuf, so that kube-apiserver can read the data",
		"watch-cache":                   backend,
		"watch-cache-sizes":             backend,

		"cert-dir":               "the server's own certificates are in the data directory",
		"disable-http2-serving":  "busy clients benefit from multiplexing on one connection",
		"permit-address-sharing": "the server binds its port exclusively",
		"permit-port-sharing":    "the server binds its port exclusively",
		"tls-sni-cert-key":       "one certificate is served",

		"advertise-address":                           "the server does not advertise itself to cluster members",
		"emulated-version":                            emulated,
		"emulation-forward-compatible":                emulated,
		"min-compatibility-version":                   emulated,
		"runtime-config-emulation-forward-compatible": emulated,
	}
}

// Each upstream flag must be either exposed or listed in omittedFlags, so that new ones get reviewed.
func TestEveryUpstreamFlagIsDecided(t *testing.T) {
	o := newStandalone(t)
	_, ours := o.flags()
	undecided := omittedFlags()
	for _, add := range []func(*pflag.FlagSet){
		o.Etcd.AddFlags, o.SecureServing.AddFlags, o.ServerRun.AddUniversalFlags, o.Audit.AddFlags, o.Features.AddFlags, o.Tracing.AddFlags,
		o.Authentication.ClientCert.AddFlags, o.Authentication.RequestHeader.AddFlags,
	} {
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		add(flags)
		flags.VisitAll(func(flag *pflag.Flag) {
			_, omitted := undecided[flag.Name]
			delete(undecided, flag.Name)
			if exposed := ours.Lookup(flag.Name) != nil; exposed == omitted {
				t.Errorf("upstream flag --%s: exposed = %t, listed as omitted = %t; want exactly one", flag.Name, exposed, omitted)
			}
		})
	}
	for name := range undecided {
		t.Errorf("--%s is listed as omitted, but upstream has no such flag", name)
	}
}

func TestQuotaTakesQuantities(t *testing.T) {
	const invalid = -1
	for text, want := range map[string]int64{
		"33554432": 32 << 20, "2Gi": 2 << 30, "1.5Gi": 3 << 29, "2G": 2e9, "3.221225472e+09": 3 << 30, "2GB": invalid, "": invalid, "100E": invalid,
	} {
		o := newStandalone(t)
		err := o.Parse([]string{"--etcd-quota-bytes=" + text})
		if (err != nil) != (want == invalid) || (err == nil && o.QuotaBytes != want) {
			t.Errorf("%q: got %d and error %v, want %d", text, o.QuotaBytes, err, want)
		}
	}
}

func TestFlagsSetOptions(t *testing.T) {
	o := newStandalone(t)
	args := []string{
		"--data-dir=/d", "--etcd-quota-bytes=33554432", "--etcd-servers=http://a:1,http://b:2", "--etcd-servers=http://c:3",
		"--etcd-prefix=/p", "--etcd-cafile=ca", "--etcd-certfile=cert", "--etcd-keyfile=key", "--etcd-compaction-interval=1m",
		"--bind-address=::", "--secure-port=1234", "--serving-names=a.example,10.0.0.1", "--tls-cert-file=c", "--tls-private-key-file=k",
		"--http2-max-streams-per-connection=7", "--profiling", "--audit-policy-file=policy", "--tracing-config-file=tracing",
		"--request-timeout=3s", "--v=4",
	}
	require.NoError(t, o.Parse(args))
	transport := o.Etcd.StorageConfig.Transport
	got := map[string]any{
		"data-dir": o.DataDir, "quota": o.QuotaBytes, "servers": strings.Join(transport.ServerList, " "), "prefix": o.Etcd.StorageConfig.Prefix,
		"ca": transport.TrustedCAFile, "cert": transport.CertFile, "key": transport.KeyFile, "compaction": o.Etcd.StorageConfig.CompactionInterval.String(),
		"address": o.SecureServing.BindAddress.String(), "port": o.SecureServing.BindPort, "names": strings.Join(o.ServingNames, " "),
		"tls cert": o.SecureServing.ServerCert.CertKey.CertFile, "tls key": o.SecureServing.ServerCert.CertKey.KeyFile,
		"streams": o.SecureServing.HTTP2MaxStreamsPerConnection, "profiling": o.Features.EnableProfiling, "policy": o.Audit.PolicyFile,
		"tracing": o.Tracing.ConfigFile, "timeout": o.ServerRun.RequestTimeout.String(), "v": int(o.Logs.Verbosity),
	}
	want := map[string]any{
		"data-dir": "/d", "quota": int64(32 << 20), "servers": "http://a:1 http://b:2 http://c:3", "prefix": "/p",
		"ca": "ca", "cert": "cert", "key": "key", "compaction": "1m0s",
		"address": "::", "port": 1234, "names": "a.example 10.0.0.1",
		"tls cert": "c", "tls key": "k",
		"streams": 7, "profiling": true, "policy": "policy",
		"tracing": "tracing", "timeout": "3s", "v": 4,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("options (-want +got):\n%s", diff)
	}
	if o.Embedded() {
		t.Error("Embedded is true although --etcd-servers is set")
	}
}

func TestParse(t *testing.T) {
	o := newStandalone(t)
	o.DataDir, o.Etcd.StorageConfig.Transport.ServerList = "/d", []string{"http://a:1"}
	require.NoError(t, o.Parse([]string{"--secure-port=1"}))
	if servers := o.Etcd.StorageConfig.Transport.ServerList; o.DataDir != "/d" || !slices.Equal(servers, []string{"http://a:1"}) || o.SecureServing.BindPort != 1 {
		t.Errorf("got --data-dir %s, --etcd-servers %v, --secure-port %d", o.DataDir, servers, o.SecureServing.BindPort)
	}
	for _, args := range [][]string{{"--odd"}, {"--secure-port=x"}, {"--secure-port=1", "now"}} {
		if err := o.Parse(args); err == nil {
			t.Errorf("Parse accepted %v", args)
		}
	}
}

// A flag that upstream removes must not cause a panic. TestFlags reports it instead.
func TestPickSkipsUnknownFlags(t *testing.T) {
	t.Parallel()
	var value string
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	pick(flags, func(all *pflag.FlagSet) {
		all.StringVar(&value, "there", "", "")
		all.StringVar(&value, "unwanted", "", "")
	}, "gone", "there")
	var got []string
	flags.VisitAll(func(flag *pflag.Flag) { got = append(got, flag.Name) })
	if !slices.Equal(got, []string{"there"}) {
		t.Errorf("picked %v, want there", got)
	}
}
