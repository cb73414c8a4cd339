// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const waitTimeout = 3 * time.Minute

// testCluster is a real kube-apiserver with certificates.k8s.io/v1 disabled, so that Pinnace can serve that group.
type testCluster struct {
	cluster *kube.Cluster
	config  *rest.Config // authenticates as an administrator
	client  kubernetes.Interface
}

// The order of the subtests matters: the first ones match the whole report, so they need a clean cluster.
func TestOnKubeAPIServer(t *testing.T) {
	t.Parallel()
	require.Long(t)
	if _, err := kube.Assets(); err != nil {
		t.Skipf("not tested with a real kube-apiserver: %v", err)
	}
	// kube.TakeoverArgs is not used because it disables the PodCertificateRequest feature gate, which a pod in testNative needs.
	tc := &testCluster{cluster: &kube.Cluster{Args: []string{
		"--runtime-config=certificates.k8s.io/v1=false", "--requestheader-uid-headers=X-Remote-Uid",
	}}}
	require.NoError(t, tc.cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, tc.cluster.Stop(context.WithoutCancel(t.Context()))) })
	var err error
	tc.config, err = tc.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	tc.client, err = kubernetes.NewForConfig(tc.config)
	require.NoError(t, err)
	t.Run("not installed", tc.testNone)
	t.Run("renamed groups", tc.testRenamed)
	t.Run("native groups", tc.testNative)
	t.Run("etcd unavailable", tc.testStorage)
	t.Run("faults", tc.testFaults)
}

// target selects the installation to examine and the user to run as. The zero value means the default installation and an admin.
type target struct {
	as *rest.Config
	doctor.Config
}

func (tc *testCluster) examine(t *testing.T, q target) doctor.Report {
	t.Helper()
	if q.as == nil {
		q.as = tc.config
	}
	clients, err := doctor.NewClients(q.as)
	require.NoError(t, err)
	if q.Service.Name == "" {
		q.Service = types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}
	}
	if q.Timeout == 0 {
		q.Timeout = waitTimeout
	}
	q.ServingSecret = "pinnace-serving"
	return doctor.Examine(t.Context(), clients, q.Config)
}

// expect polls until the report matches a pattern, and returns the report. It polls because kube-apiserver observes changes with
// a delay.
func (tc *testCluster) expect(t *testing.T, q target, want string) (report doctor.Report) {
	t.Helper()
	pattern := regexp.MustCompile(want)
	var got strings.Builder
	require.Poll(t, func() string {
		report = tc.examine(t, q)
		got.Reset()
		report.Print(&got, 0)
		if !pattern.MatchString(got.String()) {
			return "the report is\n" + got.String() + "\nwant a match of\n" + want
		}
		return ""
	})
	t.Log("\n" + got.String())
	return report
}

// applyRemedies runs the commands that a report suggests for its problems, and for missing priority levels.
func (tc *testCluster) applyRemedies(t *testing.T, report doctor.Report) {
	t.Helper()
	assets, err := kube.Assets()
	require.NoError(t, err)
	for _, f := range report.Findings {
		if (f.Status != doctor.Problem && f.Check != "flow-control") || f.Command == "" || strings.Contains(f.Command, " logs ") {
			continue
		}
		command := exec.CommandContext(t.Context(), "sh", "-c", f.Command)
		command.Dir = "../../.."
		command.Env = append(os.Environ(), "KUBECONFIG="+tc.cluster.Kubeconfig(), "KUBECACHEDIR="+t.TempDir(), "PATH="+assets+":"+os.Getenv("PATH"))
		if out, err := command.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", f.Command, err, out)
		}
	}
}

// lines joins one regular expression per line into a pattern that matches a whole report.
func lines(of ...string) string { return `^` + strings.Join(of, `\n`) + `\n$` }

func (tc *testCluster) testNone(t *testing.T) {
	tc.expect(t, target{}, lines(
		`ok       cluster       kube-apiserver v1\.37\.\d+ is reachable`,
		`ok       host          kube-apiserver is ready`,
		`problem  registration  there is no APIService v1\.certificates\.k8s\.io, so no request reaches Pinnace → apply it .*`,
		`ok       front-proxy   Pinnace trusts front-proxy-client as the front proxy`,
		`ok       namespaces    no other APIService blocks namespace deletion`,
	))
}

// start starts an aggregated server and adds a pod selector to its Service.
func (tc *testCluster) start(t *testing.T, args ...string) {
	t.Helper()
	server := &envtest.Environment{Cluster: tc.config, Args: args, StartTimeout: waitTimeout, StopTimeout: waitTimeout}
	_, err := server.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.WithoutCancel(t.Context()))) })
	patch := []byte(`{"spec":{"selector":{"app.kubernetes.io/name":"pinnace"}}}`)
	_, err = tc.client.CoreV1().Services("pinnace-system").Patch(t.Context(), "pinnace", types.MergePatchType, patch, metav1.PatchOptions{})
	require.NoError(t, err)
}

// addReadyPod makes the server appear to run in the cluster until the test ends.
func (tc *testCluster) addReadyPod(t *testing.T) {
	t.Helper()
	pods := tc.client.CoreV1().Pods("pinnace-system")
	pod, err := pods.Create(t.Context(), &corev1.Pod{
		Name: "pinnace", Labels: map[string]string{"app.kubernetes.io/name": "pinnace"},
		Spec: corev1.PodSpec{ServiceAccountName: "pinnace", Containers: []corev1.Container{{Name: "pinnace", Image: "pinnace"}}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, pods.Delete(context.WithoutCancel(t.Context()), pod.Name, metav1.DeleteOptions{}))
	})
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	_, err = pods.UpdateStatus(t.Context(), pod, metav1.UpdateOptions{})
	require.NoError(t, err)
}

func (tc *testCluster) testRenamed(t *testing.T) {
	tc.start(t)
	healthy := func(permissions ...string) string {
		return lines(append(append([]string{
			`ok       cluster       kube-apiserver v1\.37\.\d+ is reachable`,
			`ok       host          kube-apiserver is ready`,
			`ok       registration  Service pinnace-system/pinnace is registered for v1\.apps\.pinnace\.dev, v1\.certificates\.pinnace\.dev and v1alpha1\.pki\.pinnace\.dev`,
			`ok       availability  kube-apiserver reaches Pinnace`,
			`ok       readiness     (Pinnace is|1 of 1 pods are) ready`,
			`ok       certificate   trusted for pinnace\.pinnace-system\.svc, expires in \d\d days`,
			`ok       front-proxy   Pinnace trusts front-proxy-client as the front proxy`},
			permissions...),
			`\w+ +discovery     Pinnace .*`, // any status, because discovery can be slow on a busy machine
			`ok       storage       Pinnace reads from its etcd within .* m?s`,
			`ok       clock         the clocks of Pinnace and kube-apiserver agree`,
			`ok       namespaces    no other APIService blocks namespace deletion`,
			`ok       leftovers     no object has outlived its namespace`,
			`ok       kinds         no native API group is taken over`,
		)...)
	}
	tc.expect(t, target{}, healthy(`skipped  permissions   Service pinnace-system/pinnace selects no pods, .*`))
	tc.addReadyPod(t)
	// The server works although its service account has no permissions, because envtest gives it administrator credentials.
	report := tc.expect(t, target{}, healthy(
		`problem  permissions   service account pinnace-system:pinnace may not create tokenreviews and subjectaccessreviews: it cannot delegate .* → .*: kubectl create clusterrolebinding .*`,
		`problem  permissions   .* may not get, list, watch configmaps/extension-apiserver-authentication: it cannot read .* → .*: kubectl --namespace kube-system create rolebinding .*`,
		`problem  permissions   .* may not list, watch namespaces, mutatingadmissionpolicies, \w+ and 4 more: .* → .*`,
		`problem  permissions   .* may not get namespaces: .* → .*`,
		`warning  permissions   .* may not list, watch flowschemas and prioritylevelconfigurations: it uses only the built-in .* → .*`,
		`warning  permissions   .* may not patch flowschemas/status: .* → .*`,
		`problem  permissions   .* may not list, watch resourcequotas: it cannot read quotas, .* → .*`,
		`problem  permissions   .* may not update resourcequotas/status: it cannot charge quotas, .* → .*`,
		`problem  permissions   .* may not get, create, update, patch secrets/pinnace-serving: .*, and does not start → .*`,
		`problem  permissions   .* may not get, patch apiservices/v1\.apps\.pinnace\.dev, apiservices/v1\.certificates\.pinnace\.dev and apiservices/v1alpha1\.pki\.pinnace\.dev: .* → .*`,
		`warning  flow-control  .* has no priority level of its own for subjectaccessreviews, .* → .*`,
	))
	if report.Problems != 8 || report.Warnings != 3 || report.Skipped != 0 {
		t.Errorf("the report counts %d problems, %d warnings, %d skipped", report.Problems, report.Warnings, report.Skipped)
	}
	tc.applyRemedies(t, report)
	tc.expect(t, target{}, healthy(`ok       permissions   service account pinnace-system:pinnace has the \d\d permissions that Pinnace needs`,
		`ok       flow-control  Pinnace's requests have their own priority levels`))

	t.Run("user with the permissions listed in the help text", func(t *testing.T) {
		visitor, err := tc.cluster.User("visitor")
		require.NoError(t, err)
		tc.grant(t, "visitor",
			rbacv1.PolicyRule{APIGroups: []string{"apiregistration.k8s.io"}, Resources: []string{"apiservices"}, Verbs: []string{"list"}},
			rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods", "namespaces"}, Verbs: []string{"list"}},
			rbacv1.PolicyRule{APIGroups: []string{"apps"}, Resources: []string{"daemonsets"}, Verbs: []string{"get", "list"}},
			rbacv1.PolicyRule{APIGroups: []string{"apps.pinnace.dev", "certificates.pinnace.dev", "pki.pinnace.dev"}, Resources: []string{"*"}, Verbs: []string{"list"}},
			rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"services", "secrets"}, ResourceNames: []string{"pinnace", "pinnace-serving"}, Verbs: []string{"get"}},
			rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps"}, ResourceNames: []string{"extension-apiserver-authentication"}, Verbs: []string{"get"}},
			rbacv1.PolicyRule{APIGroups: []string{"admissionregistration.k8s.io"}, Resources: []string{"*"}, Verbs: []string{"list"}},
			rbacv1.PolicyRule{APIGroups: []string{"flowcontrol.apiserver.k8s.io"}, Resources: []string{"flowschemas"}, Verbs: []string{"list"}},
			rbacv1.PolicyRule{APIGroups: []string{"batch"}, Resources: []string{"cronjobs"}, ResourceNames: []string{"pinnace-backup"}, Verbs: []string{"get"}},
			rbacv1.PolicyRule{APIGroups: []string{"authorization.k8s.io"}, Resources: []string{"subjectaccessreviews"}, Verbs: []string{"create"}},
		)
		tc.expect(t, target{as: visitor}, healthy(`ok       permissions   .*`, `ok       flow-control  .*`))
	})
	t.Run("user without permissions", func(t *testing.T) {
		unprivileged, err := tc.cluster.User("stranger")
		require.NoError(t, err)
		tc.expect(t, target{as: unprivileged}, lines(
			`ok       cluster       kube-apiserver v1\.37\.\d+ is reachable`,
			`ok       host          kube-apiserver is ready`,
			`skipped  takeover      you cannot list resource "apiservices" .*`,
			`skipped  registration  you cannot list resource "apiservices" in API group "apiregistration\.k8s\.io" at the cluster scope`,
			`skipped  availability  you cannot list resource "apiservices" .*`,
			`skipped  readiness     you cannot list resource "apiservices" .*`,
			`skipped  certificate   you cannot list resource "apiservices" .*`,
			`skipped  front-proxy   you cannot get resource "configmaps" .*`,
			`skipped  permissions   you cannot get resource "services" .*`,
			`skipped  policies      you cannot list resource "apiservices" .*`,
			`skipped  discovery     you cannot list resource "apiservices" .*`,
			`skipped  etcd          you cannot list resource "pods" .*`,
			`skipped  storage       you cannot list resource "apiservices" .*`,
			`skipped  backup        you cannot get resource "cronjobs" .*`,
			`skipped  native-csrs   you cannot list resource "apiservices" .*`,
			`skipped  clock         you cannot list resource "apiservices" .*`,
			`skipped  namespaces    you cannot list resource "apiservices" .*`,
			`skipped  kinds         you cannot list resource "apiservices" .*`,
		))
	})
	t.Run("policies", tc.testPolicies)
}

func (tc *testCluster) grant(t *testing.T, user string, rules ...rbacv1.PolicyRule) {
	t.Helper()
	_, err := tc.client.RbacV1().ClusterRoles().Create(t.Context(), &rbacv1.ClusterRole{Name: user, Rules: rules}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = tc.client.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     user,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: user},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
}

func (tc *testCluster) testNative(t *testing.T) {
	tc.start(t, "--api-group-suffix=")
	tc.expect(t, target{}, `\n`+strings.Join([]string{
		`warning  takeover      a takeover ends with Kubernetes 1\.38, .*`,
		`ok       registration  Service pinnace-system/pinnace is registered for v1\.certificates\.k8s\.io and v1alpha1\.pki\.pinnace\.dev`,
		`ok       availability  .*`,
		`(?s).*`,
		`ok       kinds         certificates\.k8s\.io/v1 does not serve PodCertificateRequest, and no pod uses them`,
	}, `\n`)+`\n$`)
	pod := &corev1.Pod{Name: "user", Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "main", Image: "none.example/main"}},
		Volumes: []corev1.Volume{{Name: "identity", Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
			{PodCertificate: &corev1.PodCertificateProjection{SignerName: "signer.example/one", KeyType: "ED25519", CredentialBundlePath: "credentials.pem"}},
			{ClusterTrustBundle: &corev1.ClusterTrustBundleProjection{Name: new("roots"), Path: "roots.pem"}},
		}}}},
	}}
	_, err := tc.client.CoreV1().Pods("default").Create(t.Context(), pod, metav1.CreateOptions{})
	require.NoError(t, err)
	tc.expect(t, target{}, `\nok       namespaces .*\n`+
		`warning  kinds         certificates\.k8s\.io/v1 does not serve PodCertificateRequest, so pods that use it in a projected volume cannot start: default/user → return the group .*\n$`)
}
