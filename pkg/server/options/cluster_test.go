// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newAggregated(t *testing.T) *Options {
	t.Helper()
	o, err := NewAggregated()
	require.NoError(t, err)
	return o
}

// TestAggregatedFlags checks how the flags and defaults of aggregated mode differ from those in TestFlags.
func TestAggregatedFlags(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", "/xdg")
	standaloneSets, standalone := newStandalone(t).flags()
	sets, all := newAggregated(t).flags()
	got := map[string][]string{}
	for name, set := range sets.FlagSets {
		set.VisitAll(func(flag *pflag.Flag) {
			if same := standalone.Lookup(flag.Name); same == nil || same.DefValue != flag.DefValue {
				got[name] = append(got[name], flag.Name+"="+flag.DefValue)
			}
			if flag.Usage == "" {
				t.Errorf("--%s has no usage", flag.Name)
			}
		})
	}
	want := map[string][]string{
		"Cluster": {
			"api-group-suffix=",
			"authentication-token-webhook-cache-ttl=10s", "authentication-tolerate-lookup-failure=false",
			"authorization-always-allow-paths=[/healthz,/readyz,/livez]", "authorization-webhook-cache-authorized-ttl=10s",
			"authorization-webhook-cache-unauthorized-ttl=10s", "backup-cronjob=",
			"daemonset-exempt-webhooks=[]", "daemonset-namespaces=[]", "daemonset-recommended-labels=false", "kubeconfig=", "service=pinnace-system/pinnace", "serving-secret=pinnace-serving",
		},
		"Serving": {"bind-address=0.0.0.0", "disable-http2-serving=false", "shutdown-delay-duration=10s"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("flags and their defaults (-want +got):\n%s", diff)
	}
	if sets.Order[0] != "Cluster" {
		t.Errorf("sections are %v, want Cluster first", sets.Order)
	}
	standalone.VisitAll(func(flag *pflag.Flag) {
		// Aggregated mode omits the flags for authentication, authorization, controllers and Events, because the host cluster
		// provides those. Two of them apply in both modes.
		shared := flag.Name == "allow-any-proxy-name" || flag.Name == "authentication-token-webhook-cache-ttl"
		standaloneOnly := slices.Contains([]string{"authorization-config", "controllers", "enable-custom-resources", "event-ttl", "move-embedded-etcd"}, flag.Name) ||
			(standaloneSets.FlagSet("Authentication").Lookup(flag.Name) != nil && !shared)
		if missing := all.Lookup(flag.Name) == nil; missing != standaloneOnly {
			t.Errorf("--%s is absent in aggregated mode: %t; want only standalone-only flags to be absent", flag.Name, missing)
		}
	})
}

// Each upstream delegation flag must be either exposed or listed here with the reason for omitting it.
func TestEveryDelegationFlagIsDecided(t *testing.T) {
	const (
		kubeconfig = "replaced by --kubeconfig"
		published  = "read from the cluster's extension-apiserver-authentication ConfigMap"
	)
	undecided := map[string]string{
		"authentication-kubeconfig":          kubeconfig,
		"authorization-kubeconfig":           kubeconfig,
		"authentication-skip-lookup":         "the lookup is the only source of trusted CAs",
		"client-ca-file":                     published,
		"requestheader-allowed-names":        published,
		"requestheader-client-ca-file":       published,
		"requestheader-extra-headers-prefix": published,
		"requestheader-group-headers":        published,
		"requestheader-uid-headers":          published,
		"requestheader-username-headers":     published,
	}
	o := newAggregated(t)
	_, ours := o.flags()
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.Cluster.Authentication.AddFlags(flags)
	o.Cluster.Authorization.AddFlags(flags)
	flags.VisitAll(func(flag *pflag.Flag) {
		_, omitted := undecided[flag.Name]
		delete(undecided, flag.Name)
		if exposed := ours.Lookup(flag.Name) != nil; exposed == omitted {
			t.Errorf("upstream flag --%s: exposed = %t, listed as omitted = %t; want exactly one", flag.Name, exposed, omitted)
		}
	})
	for name := range undecided {
		t.Errorf("--%s is listed as omitted, but upstream has no such flag", name)
	}
}

func TestAggregatedDefaults(t *testing.T) {
	o := newAggregated(t)
	got := map[string]any{
		"priority and fairness":            o.Features.EnablePriorityAndFairness,
		"admission plugins":                strings.Join(o.Admission.RecommendedPluginOrder, " "),
		"always allowed groups":            strings.Join(o.Cluster.Authorization.AlwaysAllowGroups, " "),
		"anonymous requests":               o.Cluster.Authentication.Anonymous.Enabled,
		"in-cluster CA lookup":             !o.Cluster.Authentication.SkipInClusterLookup,
		"a cluster is needed":              !o.Cluster.Authentication.RemoteKubeConfigFileOptional && !o.Cluster.Authorization.RemoteKubeConfigFileOptional,
		"a data directory is needed":       o.NeedsDataDir(),
		"upstream self-signed certificate": o.SecureServing.ServerCert.CertDirectory + o.SecureServing.ServerCert.PairName,
	}
	want := map[string]any{
		"priority and fairness": true,
		"admission plugins": "NamespaceLifecycle NodeRestriction PodSecurity CertificateApproval CertificateSigning ClusterTrustBundleAttest CertificateSubjectRestriction " +
			"MutatingAdmissionPolicy MutatingAdmissionWebhook ValidatingAdmissionPolicy ValidatingAdmissionWebhook ResourceQuota",
		"always allowed groups":            "system:masters",
		"anonymous requests":               true,
		"in-cluster CA lookup":             true,
		"a cluster is needed":              true,
		"a data directory is needed":       true,
		"upstream self-signed certificate": "",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("defaults (-want +got):\n%s", diff)
	}
	o.Etcd.StorageConfig.Transport.ServerList = []string{"https://a:1"}
	if o.NeedsDataDir() {
		t.Error("NeedsDataDir is true in aggregated mode with external etcd")
	}
}

// Complete passes --kubeconfig on to delegated authentication without modifying the original options.
func TestCompleteCluster(t *testing.T) {
	o := newAggregated(t)
	o.Cluster.Kubeconfig = "/k"
	completed, err := o.Complete()
	require.NoError(t, err)
	if got := completed.Cluster.Authentication.RemoteKubeConfigFile; got != "/k" {
		t.Errorf("the kubeconfig is %q, want /k", got)
	}
	if o.Cluster.Authentication.RemoteKubeConfigFile != "" {
		t.Error("Complete changed the options")
	}
	o.Cluster = &Cluster{}
	if _, err := o.Complete(); err == nil {
		t.Error("Complete accepted a Cluster that NewAggregated did not create, want an error")
	}
}

func TestValidateCluster(t *testing.T) {
	suffix := func(value string) string {
		return `--api-group-suffix "` + value + `" must be a domain of your own, such as pinnace.dev: ` +
			"names without a dot, and k8s.io and kubernetes.io, belong to Kubernetes"
	}
	malformed := func(value, checked string) string {
		return `--api-group-suffix "` + value + `": ` + validation.IsDNS1123Subdomain(checked)[0]
	}
	service := func(value string) []string {
		return []string{`--service "` + value + `" must be a namespace and a name, such as pinnace-system/pinnace`}
	}
	long := strings.Repeat("a", 234) + ".dev"
	for name, test := range map[string]struct{ args, want []string }{
		"nothing is set": {},
		"valid": {args: []string{
			"--kubeconfig=k", "--api-group-suffix=a.example.com", "--service=a/b", "--serving-secret=a.b", "--allow-any-proxy-name",
			"--authentication-tolerate-lookup-failure", "--authentication-token-webhook-cache-ttl=0s", "--authorization-always-allow-paths=/healthz,/metrics/*",
		}},
		"the longest suffix": {args: []string{"--api-group-suffix=" + long[1:]}},

		"a suffix without a dot":                 {args: []string{"--api-group-suffix=pinnace"}, want: []string{suffix("pinnace")}},
		"reserved suffix k8s.io":                 {args: []string{"--api-group-suffix=k8s.io"}, want: []string{suffix("k8s.io")}},
		"subdomain of k8s.io":                    {args: []string{"--api-group-suffix=x.k8s.io"}, want: []string{suffix("x.k8s.io")}},
		"subdomain of kubernetes.io":             {args: []string{"--api-group-suffix=a.kubernetes.io"}, want: []string{suffix("a.kubernetes.io")}},
		"suffix that only resembles k8s.io":      {args: []string{"--api-group-suffix=myk8s.io"}},
		"a suffix in capitals":                   {args: []string{"--api-group-suffix=Pinnace.dev"}, want: []string{malformed("Pinnace.dev", "Pinnace.dev")}},
		"a suffix that begins with a dot":        {args: []string{"--api-group-suffix=.pinnace.dev"}, want: []string{malformed(".pinnace.dev", ".pinnace.dev")}},
		"suffix with an invalid character":       {args: []string{"--api-group-suffix=a_b"}, want: []string{malformed("a_b", "a_b"), suffix("a_b")}},
		"suffix too long for an APIService name": {args: []string{"--api-group-suffix=" + long}, want: []string{malformed(long, "v1.certificates."+long)}},
		"no service":                             {args: []string{"--service="}, want: service("")},
		"a service without a namespace":          {args: []string{"--service=pinnace"}, want: service("pinnace")},
		"a service with an empty namespace":      {args: []string{"--service=/pinnace"}, want: service("/pinnace")},
		"a namespace without a service":          {args: []string{"--service=pinnace/"}, want: service("pinnace/")},
		"a service with two slashes":             {args: []string{"--service=a/b/c"}, want: service("a/b/c")},
		"a service whose name is a domain":       {args: []string{"--service=a/b.c"}, want: service("a/b.c")},
		"no secret":                              {args: []string{"--serving-secret="}, want: []string{`--serving-secret "" is not a valid Secret name`}},
		"a secret with a namespace":              {args: []string{"--serving-secret=a/b"}, want: []string{`--serving-secret "a/b" is not a valid Secret name`}},
		"an asterisk inside a path": {
			args: []string{"--authorization-always-allow-paths=/a*b"},
			want: []string{`--authorization-always-allow-paths: only trailing * allowed in "a*b"`},
		},

		"multiple errors": {
			args: []string{
				"--api-group-suffix=k8s.io", "--service=x", "--serving-secret=X", "--authentication-token-webhook-cache-ttl=-1s",
				"--authorization-webhook-cache-authorized-ttl=-2s", "--authorization-webhook-cache-unauthorized-ttl=-3s",
				"--authorization-always-allow-paths=*a", "--secure-port=-1",
			},
			want: []string{
				suffix("k8s.io"), service("x")[0], `--serving-secret "X" is not a valid Secret name`,
				"--authentication-token-webhook-cache-ttl -1s must not be negative; 0 disables the cache",
				"--authorization-webhook-cache-authorized-ttl -2s must not be negative; 0 disables the cache",
				"--authorization-webhook-cache-unauthorized-ttl -3s must not be negative; 0 disables the cache",
				`--authorization-always-allow-paths: only trailing * allowed in "*a"`,
				"--secure-port -1 must be between 0 and 65535, inclusive; 0 picks a free port",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newAggregated(t)
			require.NoError(t, o.Parse(test.args))
			completed, err := o.Complete()
			require.NoError(t, err)
			if diff := cmp.Diff(test.want, lines(completed.Validate())); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
		})
	}
}

func TestBackupCronJobFlag(t *testing.T) {
	t.Parallel()
	const external = "--etcd-servers=http://127.0.0.1:2379"
	for want, args := range map[string][]string{
		"":                            {external, "--backup-cronjob=pinnace-backup"},
		"is not a valid CronJob name": {external, "--backup-cronjob=a/b"},
		"requires --etcd-servers":     {"--data-dir=" + t.TempDir(), "--backup-cronjob=pinnace-backup"},
	} {
		o, err := NewAggregated()
		if err != nil {
			t.Fatal(err)
		}
		if err := o.Parse(args); err != nil {
			t.Fatal(err)
		}
		completed, err := o.Complete()
		if err == nil {
			err = completed.Validate()
		}
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}
