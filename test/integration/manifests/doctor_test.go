// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestChartGrantsWhatDoctorChecks(t *testing.T) {
	t.Parallel()
	const (
		signers = `--set-json=signersConfig.signers=`
		cas     = `--set-json=signersConfig.authorities=[{"name": "a"}, {"name": "b", "certificateFile": "/ca.crt", "keyFile": "/ca.key"}]`
		native  = `[{"signerName": "example.com/a", "authority": "a", "nativeRequests": true},
			{"signerName": "example.com/b", "authority": "b"}]`
		approve = `[{"signerName": "example.com/*", "authority": "a", "nativeRequests": true, "approval": [{"name": "all"}]},
			{"signerName": "example.org/b", "authority": "b", "nativeRequests": true},
			{"signerName": "example.org/c", "authority": "b", "approval": [{"name": "all"}]}]`
	)
	for name, args := range map[string][]string{
		"renamed":                      nil,
		"takeover":                     {"--set=mode=takeover"},
		"default signers":              {"--set=defaultSigner=true"},
		"default pod signer":           {withPodSigner},
		"former takeover":              {"--set=defaultSigner=true,formerTakeover=true"},
		"only retention":               {"--set=signersConfig.retention.issued=2h"},
		"native signers":               {cas, signers + native},
		"native signers with approval": {cas, signers + approve},
		"takeover with signers":        {"--set=mode=takeover", cas, signers + approve},
		"pod signers":                  {demoValues},
		"DaemonSets":                   {"--set=daemonSetNamespaces={a,b}"},
		"another namespace and suffix": {demoValues, "--namespace=other", "--set=apiGroupSuffix=example.org"},
		"provided certificate":         {"--set=servingCertificateSecret=tls"},
		"takeover with a certificate":  {"--set=servingCertificateSecret=tls,mode=takeover"},
		"certificate in extraArgs":     {"--set=extraArgs={--tls-cert-file,/tls.crt}"},
		"listeners":                    {"--set=hostNetwork=true,crl.enabled=true,acme.enabled=true"},
		"backups":                      {"--set=backup.schedule=@daily,backup.volume.nfs.server=a"},
	} {
		t.Run(name, func(t *testing.T) {
			compareWithDoctor(t, renderChart(t, append(args, "--set=etcd.generateCertificates=false")...))
		})
	}
}

func TestOverlaysGrantWhatDoctorChecks(t *testing.T) {
	t.Parallel()
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	dirs, err := filepath.Glob(artifacts + "/overlays/*")
	require.NoError(t, err)
	dirs = slices.DeleteFunc(dirs, func(dir string) bool { return filepath.Base(dir) == "standalone-nodeport" })
	for _, dir := range append(dirs, "testdata/signers", "testdata/native-signers") {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			manifests, err := exec.CommandContext(t.Context(), filepath.Join(assets, "kubectl"), "kustomize", dir).Output()
			require.NoError(t, err)
			compareWithDoctor(t, manifests)
		})
	}
}

func compareWithDoctor(t *testing.T, manifests []byte) {
	t.Helper()
	pod := containerOf(t, manifests, "pinnace").pod
	granted := grantedTo(t, manifests, rbacv1.Subject{Kind: "ServiceAccount", Namespace: pod.Namespace, Name: pod.Spec.ServiceAccountName})
	checked := checkedByDoctor(t, manifests, pod)
	if diff := cmp.Diff(sets.List(granted), sets.List(checked)); diff != "" {
		t.Errorf("permissions (-only granted +only checked):\n%s", diff)
	}
}

func describeAccess(verb, group, resource, namespace, name string) string {
	return fmt.Sprintf("%s %s group=%q namespace=%q name=%q", verb, resource, group, namespace, name)
}

// grantedTo returns each permission that the manifests give to a subject.
func grantedTo(t *testing.T, manifests []byte, subject rbacv1.Subject) sets.Set[string] {
	t.Helper()
	// These two roles belong to Kubernetes. checkPermissions compares them with a real cluster's.
	roles := map[string][]rbacv1.PolicyRule{
		"system:auth-delegator": {
			{APIGroups: []string{"authentication.k8s.io"}, Resources: []string{"tokenreviews"}, Verbs: []string{"create"}},
			{APIGroups: []string{"authorization.k8s.io"}, Resources: []string{"subjectaccessreviews"}, Verbs: []string{"create"}},
		},
		"kube-system/extension-apiserver-authentication-reader": {{
			APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: []string{"get", "list", "watch"},
			ResourceNames: []string{"extension-apiserver-authentication"},
		}},
	}
	var bindings []rbacv1.RoleBinding
	for _, object := range objects(t, manifests) {
		switch object.GetKind() {
		case "Role", "ClusterRole":
			var role rbacv1.Role
			require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &role))
			roles[path.Join(role.Namespace, role.Name)] = role.Rules
		case "RoleBinding", "ClusterRoleBinding":
			var binding rbacv1.RoleBinding
			require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &binding))
			if slices.Contains(binding.Subjects, subject) {
				bindings = append(bindings, binding)
			}
		}
	}
	out := sets.New[string]()
	for _, binding := range bindings {
		role := binding.RoleRef.Name
		if binding.RoleRef.Kind == "Role" {
			role = path.Join(binding.Namespace, role)
		}
		if len(roles[role]) == 0 {
			t.Errorf("binding %s refers to the unknown role %s", binding.Name, role)
		}
		for _, rule := range roles[role] {
			out.Insert(expandRule(rule, binding.Namespace)...)
		}
	}
	return out
}

func expandRule(rule rbacv1.PolicyRule, namespace string) []string {
	names := rule.ResourceNames
	if len(names) == 0 {
		names = []string{""}
	}
	out := slices.Clone(rule.NonResourceURLs)
	for _, verb := range rule.Verbs {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				for _, name := range names {
					out = append(out, describeAccess(verb, group, resource, namespace, name))
				}
			}
		}
	}
	return out
}

// checkedByDoctor returns each permission that doctor reviews in a cluster that has the manifests' objects and the pod.
func checkedByDoctor(t *testing.T, manifests []byte, pod *corev1.Pod) sets.Set[string] {
	t.Helper()
	client := fake.NewClientset(pod)
	var apiServices []any
	for _, object := range objects(t, manifests) {
		var typed runtime.Object
		switch object.GetKind() {
		case "APIService":
			apiServices = append(apiServices, object.Object)
			continue
		case "Service":
			typed = &corev1.Service{}
		case "ConfigMap":
			typed = &corev1.ConfigMap{}
		default:
			continue
		}
		require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed))
		require.NoError(t, client.Tracker().Add(typed))
	}
	var lock sync.Mutex
	out := sets.New[string]()
	client.PrependReactor("create", "subjectaccessreviews", func(action clienttesting.Action) (bool, runtime.Object, error) {
		a := action.(clienttesting.CreateAction).GetObject().(*authorizationv1.SubjectAccessReview).Spec.ResourceAttributes
		lock.Lock()
		defer lock.Unlock()
		out.Insert(describeAccess(a.Verb, a.Group, path.Join(a.Resource, a.Subresource), a.Namespace, a.Name))
		return true, &authorizationv1.SubjectAccessReview{Status: authorizationv1.SubjectAccessReviewStatus{Allowed: true}}, nil
	})
	paths := staticPaths{
		"/version": map[string]any{"gitVersion": "v1.37.3"},
		"/apis/apiregistration.k8s.io/v1/apiservices": map[string]any{"items": apiServices},
	}
	doctor.Examine(t.Context(), doctor.Clients{Kube: client, Paths: paths}, doctor.Config{
		Service: types.NamespacedName{Namespace: pod.Namespace, Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: require.Timeout,
	})
	return out
}

// staticPaths maps request paths to JSON response bodies.
type staticPaths map[string]any

func (s staticPaths) Get(_ context.Context, path string) (*doctor.Response, error) {
	content, found := s[path]
	if !found {
		return &doctor.Response{Code: http.StatusNotFound}, nil
	}
	body, err := json.Marshal(content)
	return &doctor.Response{Code: http.StatusOK, Body: body}, err
}
