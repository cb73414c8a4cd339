// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// configuration is a command line for both servers.
type configuration struct {
	flags []string
	// shows names the admission plugins whose probes must have an effect on the newest kube-apiserver.
	shows []string
	// hasRoles is true if kube-apiserver creates its bootstrap roles.
	hasRoles bool
}

func pluginsBut(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(kubeoptions.AllOrderedPlugins), func(name string) bool { return slices.Contains(names, name) })
}

// configurations has each admission plugin that the stand-in accepts, on and off, and each authorization mode.
func configurations(t *testing.T) map[string]configuration {
	// The first makes every namespace exist, and NamespaceLifecycle responds before the second.
	most := pluginsBut("NamespaceAutoProvision", "NamespaceExists", "AlwaysDeny")
	return map[string]configuration{
		"default": {hasRoles: true},
		"plugins": {shows: most, hasRoles: true, flags: []string{
			"--authorization-mode=Node,RBAC", "--disable-admission-plugins=", "--enable-admission-plugins=" + strings.Join(most, ","),
			"--admission-control-config-file=" + writeAdmissionConfiguration(t),
		}},
		"no plugins": {shows: []string{"NamespaceExists"}, flags: []string{
			"--authorization-mode=AlwaysAllow", "--enable-admission-plugins=NamespaceExists",
			"--disable-admission-plugins=" + strings.Join(pluginsBut("NamespaceExists"), ","),
		}},
		"all APIs": {hasRoles: true, flags: []string{
			"--authorization-mode=AlwaysDeny,RBAC", "--runtime-config=api/all=true",
			// With the last two gates, or with that plugin, kube-apiserver does not start in every version.
			"--feature-gates=AllAlpha=true,AllBeta=true,EventedPLEG=false,StorageVersionAPI=false",
			"--disable-admission-plugins=MutatingAdmissionPolicy",
		}},
		"only Node": {shows: []string{"NamespaceAutoProvision"}, flags: []string{
			"--authorization-mode=Node", "--enable-admission-plugins=NamespaceAutoProvision",
			"--service-account-jwks-uri=https://example.test/keys", "--endpoint-reconciler-type=none",
		}},
		"AlwaysDeny": {flags: []string{"--authorization-mode=AlwaysDeny", "--feature-gates=AllBeta=false", "--requestheader-uid-headers="}},
		"no mode":    {flags: []string{"--authorization-mode=", "--runtime-config=api/beta=true"}},
	}
}

// TestComparison starts kube-apiserver and the stand-in with the same flags, for each version that the stand-in serves.
func TestComparison(t *testing.T) {
	t.Parallel()
	realAPIServer(t)
	standIns := suite{T: t, cache: t.TempDir()}.setUp("--kubeconfig-dir=" + t.TempDir())
	all := configurations(t)
	newest, err := standin.SelectRelease("")
	require.NoError(t, err)
	for age := uint(0); ; age++ {
		version := utilversion.MajorMinor(newest.Major(), newest.Minor()-age).String()
		if _, err := standin.SelectRelease(version); err != nil {
			return
		}
		for _, name := range slices.Sorted(maps.Keys(all)) {
			t.Run(version+"/"+name, func(t *testing.T) {
				config := all[name]
				if age > 0 || name != "plugins" {
					require.FullRun(t)
				}
				if age > 0 {
					config.shows = nil
				}
				flags := append([]string{"--emulated-version=" + version}, config.flags...)
				config.compare(startCompared(t, "", flags), startCompared(t, standIns+"/kube-apiserver", flags))
			})
		}
	}
}

func startCompared(t *testing.T, program string, flags []string) client {
	cluster := &kube.Cluster{APIServer: program, Args: flags}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		// A canceled context ends the processes at once.
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		require.NoError(t, cluster.Stop(ctx))
	})
	config, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	return client{t, config}
}

func (config configuration) compare(theirs, ours client) {
	views := map[string]func(client) map[string]string{"discovery": client.discovery, "feature gates": client.featureGates}
	if config.hasRoles {
		views["roles"] = client.roles
	}
	for name, view := range views {
		want, got := view(theirs), view(ours)
		if len(want) == 0 {
			theirs.Errorf("kube-apiserver has no %s", name)
		}
		maps.DeleteFunc(want, func(key, value string) bool {
			same := got[key] == value
			if same {
				delete(got, key)
			}
			return same
		})
		if diff := cmp.Diff(want, got); diff != "" {
			ours.Errorf("%s (-kube-apiserver +stand-in):\n%s", name, diff)
		}
	}
	config.runProbes(theirs, ours)
}

// discovery describes both formats, without Pinnace's own group.
func (c client) discovery() map[string]string {
	found := map[string]string{}
	for format, legacy := range map[string]bool{"aggregated": false, "legacy": true} {
		client := discovery.NewDiscoveryClientForConfigOrDie(c.config)
		client.UseLegacyDiscovery = legacy
		groups, lists, err := client.ServerGroupsAndResources()
		require.NoError(c, err)
		for _, group := range groups {
			found[format+" "+group.Name] = fmt.Sprint(group.PreferredVersion, group.Versions)
		}
		for _, list := range lists {
			for _, resource := range list.APIResources {
				found[format+" "+list.GroupVersion+" "+resource.Name] = resource.String()
			}
		}
	}
	maps.DeleteFunc(found, func(key, _ string) bool { return strings.Contains(key, " pki.pinnace.dev") })
	return found
}

var gateMetric = regexp.MustCompile(`(?m)^kubernetes_feature_enabled\{name="(\w+)",(.*)$`)

func (c client) featureGates() map[string]string {
	gates := map[string]string{}
	for _, match := range gateMetric.FindAllStringSubmatch(string(c.must("GET", "/metrics", "").Raw), -1) {
		gates[match[1]] = match[2]
	}
	delete(gates, "ControllerManagerReleaseLeaderElectionLockOnExit") // kube-apiserver only links this one
	return gates
}

// roles leaves out the roles of controllers, and Pinnace's own roles, which nothing binds.
func (c client) roles() map[string]string {
	rbac := kubernetes.NewForConfigOrDie(c.config).RbacV1()
	found := map[string]string{}
	roles, err := rbac.ClusterRoles().List(c.Context(), metav1.ListOptions{})
	require.NoError(c, err)
	for _, role := range roles.Items {
		if !strings.HasPrefix(role.Name, "pinnace:") {
			found["role "+role.Name] = fmt.Sprint(role.Rules)
		}
	}
	bindings, err := rbac.ClusterRoleBindings().List(c.Context(), metav1.ListOptions{})
	require.NoError(c, err)
	for _, binding := range bindings.Items {
		found["binding "+binding.Name] = fmt.Sprint(binding.RoleRef, binding.Subjects)
	}
	maps.DeleteFunc(found, func(key, _ string) bool { return strings.Contains(key, " system:controller:") })
	return found
}
