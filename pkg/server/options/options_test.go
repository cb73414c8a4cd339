// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/util/cert"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/featuregate"
	logsapi "k8s.io/component-base/logs/api/v1"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// This test checks both Pinnace's own defaults and the upstream defaults that Pinnace relies on.
func TestStandaloneDefaults(t *testing.T) {
	o := newStandalone(t)
	got := map[string]any{
		"address":                          o.SecureServing.BindAddress.String(),
		"port":                             o.SecureServing.BindPort,
		"the port is required":             o.SecureServing.Required,
		"HTTP/2 streams per connection":    o.SecureServing.HTTP2MaxStreamsPerConnection,
		"HTTP/2 is off":                    o.SecureServing.DisableHTTP2Serving,
		"upstream self-signed certificate": o.SecureServing.ServerCert.CertDirectory + o.SecureServing.ServerCert.PairName,
		"embedded":                         o.Embedded(),
		"media type of storage":            o.Etcd.DefaultStorageMediaType,
		"prefix":                           o.Etcd.StorageConfig.Prefix,
		"watch cache":                      o.Etcd.EnableWatchCache,
		"garbage collection":               o.Etcd.EnableGarbageCollection,
		"compaction":                       o.Etcd.StorageConfig.CompactionInterval.String(),
		"quota":                            o.QuotaBytes,
		"profiling":                        o.Features.EnableProfiling,
		"priority and fairness":            o.Features.EnablePriorityAndFairness,
		"admission plugins":                strings.Join(o.Admission.RecommendedPluginOrder, " "),
		"plugins that are off":             o.Admission.DefaultOffPlugins.Len(),
		"request timeout":                  o.ServerRun.RequestTimeout.String(),
		"watch termination grace period":   o.ServerRun.ShutdownWatchTerminationGracePeriod.String(),
		"verbosity":                        int(o.Logs.Verbosity),
		"format of logs":                   o.Logs.Format,
		"names of the serving cert":        len(o.ServingNames),
		"gate ShardedListAndWatch":         utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch),
		"gate CBORServingAndStorage":       utilfeature.DefaultFeatureGate.Enabled(features.CBORServingAndStorage),
		"gate ContextualLogging":           utilfeature.DefaultFeatureGate.Enabled(logsapi.ContextualLogging),
	}
	want := map[string]any{
		"address":                          "127.0.0.1",
		"port":                             7443,
		"the port is required":             false,
		"HTTP/2 streams per connection":    0,
		"HTTP/2 is off":                    false,
		"upstream self-signed certificate": "",
		"embedded":                         true,
		"media type of storage":            runtime.ContentTypeProtobuf,
		"prefix":                           "/registry",
		"watch cache":                      true,
		"garbage collection":               true,
		"compaction":                       "5m0s",
		"quota":                            int64(8 << 30),
		"profiling":                        false,
		"priority and fairness":            true,
		"admission plugins":                "NamespaceLifecycle NodeRestriction PodSecurity CertificateApproval CertificateSigning ClusterTrustBundleAttest CertificateSubjectRestriction",
		"plugins that are off":             1,
		"request timeout":                  "1m0s",
		"watch termination grace period":   "5s",
		"verbosity":                        0,
		"format of logs":                   "text",
		"names of the serving cert":        0,
		"gate ShardedListAndWatch":         true,
		"gate CBORServingAndStorage":       false,
		"gate ContextualLogging":           true,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("defaults (-want +got):\n%s", diff)
	}
	if o.Etcd.StorageConfig.Prefix != etcd.DefaultPrefix || o.QuotaBytes > etcd.MaxQuotaBackendBytes {
		t.Error("the default prefix or quota conflicts with internal/etcd")
	}
	completed, err := o.Complete()
	require.NoError(t, err)
	if err := completed.Validate(); err != nil {
		t.Errorf("the default options are invalid: %v", err)
	}
}

func TestOptionsShareNoState(t *testing.T) {
	first, second := newStandalone(t), newStandalone(t)
	first.Etcd.StorageConfig.Transport.ServerList = []string{"http://a:1"}
	first.SecureServing.BindPort = 1
	first.ServerRun.MaxRequestsInFlight = 1
	first.Features.EnableProfiling = true
	first.Audit.PolicyFile = "policy"
	first.Logs.Verbosity = 9
	first.Tracing.ConfigFile = "tracing"
	if !second.Embedded() || second.SecureServing.BindPort != DefaultPort || second.ServerRun.MaxRequestsInFlight == 1 ||
		second.Features.EnableProfiling || second.Audit.PolicyFile != "" || second.Logs.Verbosity != 0 || second.Tracing.ConfigFile != "" {
		t.Error("changing one Options value changed another")
	}
}

func TestDefaultDataDir(t *testing.T) {
	tests := map[string]struct {
		xdg, home string
		want      string
	}{
		"the XDG directory":                 {xdg: "/xdg", home: "/home/ann", want: "/xdg/pinnace"},
		"XDG_DATA_HOME unset":               {home: "/home/ann", want: "/home/ann/.local/share/pinnace"},
		"relative XDG_DATA_HOME is ignored": {xdg: "xdg", home: "/home/ann", want: "/home/ann/.local/share/pinnace"},
		"no home directory":                 {want: "pinnace-data"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_DATA_HOME", test.xdg)
			t.Setenv("HOME", test.home)
			if got := newStandalone(t).DataDir; got != test.want {
				t.Errorf("data directory is %s, want %s", got, test.want)
			}
		})
	}
}

func TestComplete(t *testing.T) {
	t.Chdir(t.TempDir())
	working, err := os.Getwd()
	require.NoError(t, err)
	tests := map[string]struct{ dir, want string }{
		"an absolute directory":          {dir: "/var/lib/pinnace", want: "/var/lib/pinnace"},
		"a relative directory":           {dir: "data", want: filepath.Join(working, "data")},
		"a path that is not clean":       {dir: "/var//lib/./pinnace/", want: "/var/lib/pinnace"},
		"an empty directory stays empty": {dir: "", want: ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			o := newStandalone(t)
			o.DataDir = test.dir
			completed, err := o.Complete()
			require.NoError(t, err)
			if completed.DataDir != test.want {
				t.Errorf("data directory is %s, want %s", completed.DataDir, test.want)
			}
			if o.DataDir != test.dir {
				t.Errorf("Complete changed the options: %s", o.DataDir)
			}
			if test.want == "" {
				return
			}
			if got, want := completed.KubeconfigPath(), test.want+"/admin.kubeconfig"; got != want {
				t.Errorf("kubeconfig is %s, want %s", got, want)
			}
		})
	}
}

// A client must be able to start a watch from the resourceVersion of a list that took the whole request timeout.
func TestWatchHistoryLastsLongerThanARequest(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{time.Second: 75 * time.Second, 10 * time.Minute: 10*time.Minute + 15*time.Second} {
		o := newStandalone(t)
		o.ServerRun.RequestTimeout = timeout
		completed, err := o.Complete()
		require.NoError(t, err)
		if got := completed.Etcd.StorageConfig.EventsHistoryWindow; got != want {
			t.Errorf("with --request-timeout=%s events are kept for %s, want %s", timeout, got, want)
		}
		if o.Etcd.StorageConfig.EventsHistoryWindow != 75*time.Second {
			t.Error("Complete changed the options")
		}
	}
}

func TestCompleteWithoutAWorkingDirectory(t *testing.T) {
	dir := t.TempDir() + "/gone"
	require.NoError(t, os.Mkdir(dir, 0o700))
	t.Chdir(dir)
	require.NoError(t, os.Remove(dir))
	t.Setenv("PWD", "")
	o := newStandalone(t)
	o.DataDir = "data"
	if _, err := o.Complete(); err == nil || !strings.HasPrefix(err.Error(), `--data-dir "data" is not a path: `) {
		t.Errorf("error is %v, want one that names the flag", err)
	}
}

func TestValidate(t *testing.T) {
	policy := filepath.Join(t.TempDir(), "tracing.yaml")
	require.NoError(t, os.WriteFile(policy, []byte("{}"), 0o600))
	dir := t.TempDir()
	fine, typos, invalid := filepath.Join(dir, "fine.yaml"), filepath.Join(dir, "typos.yaml"), filepath.Join(dir, "invalid.yaml")
	const head = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"
	for path, signer := range map[string]string{
		fine:    "{signerName: example.com/robots, authority: pinnace}",
		typos:   "{signerName: example.com/robots, authorty: pinnace, uses: []}",
		invalid: "{signerName: example.com/robots, authority: corporate, approval: [{name: all, expression: csr.subjet}]}",
	} {
		require.NoError(t, os.WriteFile(path, []byte(head+"signers: ["+signer+"]\n"), 0o600))
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey("localhost", nil, nil)
	require.NoError(t, err)
	certFile, keyFile, auditPolicy := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"), filepath.Join(dir, "audit.yaml")
	for path, content := range map[string][]byte{
		certFile: certificate, keyFile: key, auditPolicy: []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n"),
	} {
		require.NoError(t, os.WriteFile(path, content, 0o600))
	}
	tests := map[string]struct {
		args []string
		want []string
	}{
		"nothing is set": {},
		"missing files": {
			args: []string{
				"--tls-cert-file=/c", "--tls-private-key-file=/k", "--etcd-servers=https://a:1", "--etcd-cafile=/ca", "--etcd-certfile=/ec", "--etcd-keyfile=/ek",
				"--audit-policy-file=/p", "--audit-webhook-config-file=/w",
			},
			want: []string{
				"--tls-cert-file, --tls-private-key-file: open /c: no such file or directory",
				"--etcd-certfile, --etcd-keyfile: open /ec: no such file or directory",
				"--etcd-cafile: open /ca: no such file or directory",
				`--audit-policy-file: open /p: no such file or directory`,
				"--audit-webhook-config-file: open /w: no such file or directory",
			},
		},
		"pipes": {args: []string{"--tls-cert-file=" + pipeOf(t, certFile), "--tls-private-key-file=" + pipeOf(t, keyFile), "--audit-webhook-config-file=/dev/null"}},
		"key file without a key": {
			args: []string{"--tls-cert-file=" + certFile, "--tls-private-key-file=" + certFile},
			want: []string{`--tls-cert-file, --tls-private-key-file: ` + certFile + `: no PEM private key found: the block on line 1 is "CERTIFICATE"`},
		},
		"an etcd without a port": {args: []string{"--etcd-servers=http://a:1,127.0.0.1"}, want: []string{`--etcd-servers: "127.0.0.1": not host:port`}},
		"valid": {
			args: []string{
				"--data-dir=/d", "--secure-port=0", "--tls-cert-file=" + certFile, "--tls-private-key-file=" + keyFile, "--tls-min-version=VersionTLS13", "--tls-curve-preferences=4588,29",
				"--etcd-servers=https://a:1", "--etcd-cafile=" + certFile, "--etcd-certfile=" + certFile, "--etcd-keyfile=" + keyFile, "--etcd-prefix=/a/b",
				"--tracing-config-file=" + policy, "--v=10", "--vmodule=server=4",
			},
		},
		"boundary values": {args: []string{"--secure-port=65535", "--etcd-quota-bytes=16777216", "--goaway-chance=0.02"}},

		"zero request timeout":             {args: []string{"--request-timeout=0"}, want: []string{"--request-timeout must be greater than 0"}},
		"no data directory":                {args: []string{"--data-dir="}, want: []string{"--data-dir must not be empty"}},
		"a negative port":                  {args: []string{"--secure-port=-1"}, want: []string{"--secure-port -1 must be between 0 and 65535, inclusive; 0 picks a free port"}},
		"a port that is too large":         {args: []string{"--secure-port=65536"}, want: []string{"--secure-port 65536 must be between 0 and 65535, inclusive; 0 picks a free port"}},
		"a certificate without a key":      {args: []string{"--tls-cert-file=c"}, want: []string{"--tls-cert-file and --tls-private-key-file must be set together"}},
		"a key without a certificate":      {args: []string{"--tls-private-key-file=k"}, want: []string{"--tls-cert-file and --tls-private-key-file must be set together"}},
		"an unknown TLS version":           {args: []string{"--tls-min-version=VersionTLS99"}, want: []string{`--tls-min-version: unknown tls version "VersionTLS99"`}},
		"a TLS version that is too old":    {args: []string{"--tls-min-version=VersionTLS11"}, want: []string{"--tls-min-version VersionTLS11 is insecure (RFC 8996): use VersionTLS12 or VersionTLS13"}},
		"an unknown curve":                 {args: []string{"--tls-curve-preferences=29,1"}, want: []string{"--tls-curve-preferences: curve preference 1 is not supported by the current Go version"}},
		"an unknown cipher suite":          {args: []string{"--tls-cipher-suites=TLS_ROT13"}, want: []string{"--tls-cipher-suites: Cipher suite TLS_ROT13 not supported or doesn't exist"}},
		"names of the serving certificate": {args: []string{"--serving-names=pinnace.example.com,*.example.com,192.0.2.7,2001:db8::7"}},
		"invalid serving names": {
			args: []string{"--serving-names=good.example.com,under_score,*.*.example.com"},
			want: []string{
				"--serving-names: \"under_score\" is neither an IP address nor a DNS name: " + strings.Join(validation.IsDNS1123Subdomain("under_score"), ", "),
				"--serving-names: \"*.*.example.com\" is neither an IP address nor a DNS name: " + strings.Join(validation.IsWildcardDNS1123Subdomain("*.*.example.com"), ", "),
			},
		},

		"etcd TLS files with embedded etcd": {
			args: []string{"--etcd-keyfile=k", "--etcd-cafile=ca", "--etcd-certfile=c"},
			want: []string{
				"--etcd-cafile requires --etcd-servers", "--etcd-certfile requires --etcd-servers",
				"--etcd-keyfile requires --etcd-servers",
			},
		},
		"half a key pair for an external etcd": {
			args: []string{"--etcd-servers=https://a:1", "--etcd-certfile=c"},
			want: []string{"--etcd-certfile and --etcd-keyfile must be set together"},
		},
		"a quota that is too small": {
			args: []string{"--etcd-quota-bytes=16777215"},
			want: []string{"--etcd-quota-bytes 16777215 is too small, must be at least 16777216 (16 MiB)"},
		},
		"a quota that is too large": {
			args: []string{"--etcd-quota-bytes=17179869185"},
			want: []string{"--etcd-quota-bytes 17179869185 is too large, must be at most 17179869184 (16 GiB)"},
		},
		"the quota does not matter to an external etcd": {args: []string{"--etcd-servers=http://a:1", "--etcd-quota-bytes=1"}},
		"no prefix":                      {args: []string{"--etcd-prefix="}, want: []string{`--etcd-prefix "" must be a clean absolute path such as /registry`}},
		"the root as a prefix":           {args: []string{"--etcd-prefix=/"}, want: []string{`--etcd-prefix "/" must be a clean absolute path such as /registry`}},
		"a relative prefix":              {args: []string{"--etcd-prefix=registry"}, want: []string{`--etcd-prefix "registry" must be a clean absolute path such as /registry`}},
		"a prefix with a trailing slash": {args: []string{"--etcd-prefix=/registry/"}, want: []string{`--etcd-prefix "/registry/" must be a clean absolute path such as /registry`}},
		"no worker":                      {args: []string{"--delete-collection-workers=0"}, want: []string{"--delete-collection-workers 0 must be at least 1"}},
		"automatic reload without an encryption configuration": {
			args: []string{"--encryption-provider-config-automatic-reload"},
			want: []string{"--encryption-provider-config-automatic-reload must be set with --encryption-provider-config"},
		},

		"negative limits": {
			args: []string{
				"--max-requests-inflight=-1", "--max-mutating-requests-inflight=-1", "--min-request-timeout=-1", "--request-timeout=-1s",
				"--livez-grace-period=-1s", "--shutdown-delay-duration=-1s", "--storage-initialization-timeout=-1s", "--goaway-chance=0.03",
			},
			want: []string{
				"--livez-grace-period can not be a negative value", "--max-requests-inflight can not be negative value",
				"--max-mutating-requests-inflight can not be negative value", "--request-timeout can not be negative value",
				"--goaway-chance can not be less than 0 or greater than 0.02", "--min-request-timeout can not be negative value",
				"--storage-initialization-timeout can not be negative value", "--shutdown-delay-duration can not be negative value",
			},
		},
		"enabled and disabled plugins": {args: []string{"--enable-admission-plugins=NamespaceLifecycle", "--disable-admission-plugins=CertificateSigning,CertificateApproval"}},
		"unknown plugins": {
			args: []string{"--enable-admission-plugins=ResourceQuota", "--disable-admission-plugins=ServiceAccount,certificatesigning"},
			want: []string{
				`--enable-admission-plugins plugin "ResourceQuota" is unknown`, `--disable-admission-plugins plugin "ServiceAccount" is unknown`,
				`--disable-admission-plugins plugin "certificatesigning" is unknown`,
			},
		},
		"a plugin that is on and off": {
			args: []string{"--enable-admission-plugins=CertificateSigning", "--disable-admission-plugins=CertificateSigning"},
			want: []string{"--enable-admission-plugins, --disable-admission-plugins: [CertificateSigning] in enable-admission-plugins and disable-admission-plugins overlapped"},
		},
		"unknown controllers": {
			args: []string{"--controllers=*,-namespace-controller,daemonset-controller,-"},
			want: []string{
				`--controllers: "daemonset-controller" is not a known controller; valid names are certificatesigningrequest-approving-controller, certificatesigningrequest-cleaner-controller, ` +
					"certificatesigningrequest-signing-controller, clusterrole-aggregation-controller, garbage-collector-controller, namespace-controller",
				`--controllers: "-" is not a known controller; valid names are certificatesigningrequest-approving-controller, certificatesigningrequest-cleaner-controller, ` +
					"certificatesigningrequest-signing-controller, clusterrole-aggregation-controller, garbage-collector-controller, namespace-controller",
			},
		},
		"Event TTL below one second": {args: []string{"--event-ttl=500ms"}, want: []string{"--event-ttl must be 0 or at least 1s: 500ms"}},
		"signers without CSR controllers": {
			args: []string{"--signers-config=" + fine, "--controllers=*,-csrapproving,-csrsigning,-csrcleaner"},
			want: []string{"--signers-config has no effect because --controllers disables all CSR controllers"},
		},
		"signers for one controller": {args: []string{"--signers-config=" + fine, "--controllers=csrcleaner"}},
		"signers that can't be read": {
			args: []string{"--signers-config=/nonexistent"},
			want: []string{"--signers-config: open /nonexistent: no such file or directory"},
		},
		"signers with typos": {
			args: []string{"--signers-config=" + typos},
			want: []string{`--signers-config: unknown field "signers[0].authorty"`, `--signers-config: unknown field "signers[0].uses"`},
		},
		"signers with invalid values": {
			args: []string{"--signers-config=" + invalid},
			want: []string{
				`--signers-config: signers[0].authority: Unsupported value: "corporate": supported values: "pinnace"`,
				`--signers-config: signers[0].approval[0].expression: Invalid value: "csr.subjet": line 1, column 4: undefined field 'subjet'`,
			},
		},
		"invalid audit log options": {
			args: []string{"--audit-policy-file=" + auditPolicy, "--audit-log-path=-", "--audit-log-format=xml", "--audit-log-mode=now", "--audit-log-maxage=-1"},
			want: []string{
				`--audit-*: invalid audit log mode now, allowed modes are "batch,blocking,blocking-strict"`,
				`--audit-*: invalid audit log format xml, allowed formats are "legacy,json"`,
				"--audit-log-maxage -1 can't be a negative number",
			},
		},
		"missing tracing file": {
			args: []string{"--tracing-config-file=/nonexistent"},
			want: []string{"--tracing-config-file: tracing-config-file /nonexistent does not exist"},
		},
		"logs": {
			args: []string{"--logging-format=xml", "--log-flush-frequency=0s", "--vmodule=a=1", "--log-text-split-stream"},
			want: []string{
				"--log-flush-frequency: Invalid value: \"0s\": Must be greater than zero",
				`--logging-format: Invalid value: "xml": Unsupported log format`,
				"--vmodule: Forbidden: Only supported for text log format",
				"--log-text-split-stream: Forbidden: Feature LoggingAlphaOptions is disabled",
			},
		},

		"multiple errors": {
			args: []string{
				"--data-dir=", "--secure-port=70000", "--etcd-cafile=x", "--max-requests-inflight=-1", "--tracing-config-file=/nonexistent",
				"--audit-log-maxsize=-1", "--audit-log-path=x", "--logging-format=xml",
			},
			want: []string{
				"--data-dir must not be empty", "--etcd-cafile requires --etcd-servers", "--max-requests-inflight can not be negative value",
				"--secure-port 70000 must be between 0 and 65535, inclusive; 0 picks a free port", "--audit-log-maxsize -1 can't be a negative number",
				"--tracing-config-file: tracing-config-file /nonexistent does not exist", `--logging-format: Invalid value: "xml": Unsupported log format`,
			},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			o := newStandalone(t)
			require.NoError(t, o.Parse(test.args))
			completed, err := o.Complete()
			require.NoError(t, err)
			if diff := cmp.Diff(test.want, lines(completed.Validate())); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
		})
	}
}

func lines(err error) []string {
	if err == nil {
		return nil
	}
	return strings.Split(err.Error(), "\n")
}

func TestFeatureGates(t *testing.T) {
	o := newStandalone(t)
	// The gates are process-wide, so restore them for later tests.
	t.Cleanup(func() {
		if err := o.Parse([]string{"--feature-gates=ShardedListAndWatch=true"}); err != nil {
			t.Error(err)
		}
		if _, err := newStandalone(t).Complete(); err != nil {
			t.Error(err)
		}
	})
	require.NoError(t, o.Parse([]string{"--feature-gates=ShardedListAndWatch=false"}))
	if _, err := o.Complete(); err != nil {
		t.Fatal(err)
	}
	if utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch) {
		t.Error("a user could not turn the gate off")
	}
	// Creating options for another server must not enable the gate again.
	newStandalone(t)
	if utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch) {
		t.Error("NewStandalone overrode --feature-gates")
	}
}

func TestUnknownFeatureGateIsReportedWithOtherErrors(t *testing.T) {
	o := newStandalone(t)
	// Use a private registry, because the global one would keep reporting the unknown gate in later tests.
	registry := basecompatibility.NewComponentGlobalsRegistry()
	version := basecompatibility.NewEffectiveVersionFromString("1.37", "", "")
	require.NoError(t, registry.Register(basecompatibility.DefaultKubeComponent, version, featuregate.NewVersionedFeatureGate(version.BinaryVersion())))
	o.ServerRun.ComponentGlobalsRegistry = registry
	require.NoError(t, o.Parse([]string{"--feature-gates=Teleport=true", "--data-dir=", "--secure-port=-1"}))
	_, err := o.Complete()
	want := []string{
		"--feature-gates: unrecognized feature gate: Teleport", "--data-dir must not be empty",
		"--secure-port -1 must be between 0 and 65535, inclusive; 0 picks a free port",
	}
	if diff := cmp.Diff(want, lines(err)); diff != "" {
		t.Errorf("errors (-want +got):\n%s", diff)
	}
}

// An interval of 0 disables compaction, so it must not be replaced by the default.
func TestCompactionCanBeTurnedOff(t *testing.T) {
	o := newStandalone(t)
	require.NoError(t, o.Parse([]string{"--etcd-compaction-interval=0"}))
	if got := o.Etcd.StorageConfig.CompactionInterval; got != time.Duration(0) {
		t.Errorf("got compaction interval %s, want 0", got)
	}
}
