// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const chart = "../../../artifacts/charts/pinnace"

// helm runs Helm against a cluster. It drops the HELM_* variables, because some of them would override the kubeconfig.
func helm(ctx context.Context, cluster *kube.Cluster, stdin []byte, args ...string) ([]byte, error) {
	command := exec.CommandContext(ctx, "helm", append(args, "--kubeconfig="+cluster.Kubeconfig())...)
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "HELM_") })
	command.Env = append(command.Env, "KUBECACHEDIR="+filepath.Join(cluster.Dir, "cache"))
	var stderr bytes.Buffer
	command.Stdin = bytes.NewReader(stdin)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("helm %q: %w: %s", args, err, &stderr)
	}
	return out, nil
}

// flagValue returns the last value of a flag, or the fallback if args lack it.
func flagValue(args []string, name, fallback string) string {
	for _, arg := range slices.Backward(args) {
		if value, found := strings.CutPrefix(arg, "--"+name+"="); found {
			return value
		}
	}
	return fallback
}

// chartValues are the values that decide which permissions the chart grants.
type chartValues struct {
	Mode                string          `json:"mode"`
	APIGroupSuffix      string          `json:"apiGroupSuffix,omitempty"`
	DefaultSigner       bool            `json:"defaultSigner"`
	DaemonSetNamespaces []string        `json:"daemonSetNamespaces,omitempty"`
	SignersConfig       map[string]any  `json:"signersConfig,omitempty"`
	Backup              json.RawMessage `json:"backup,omitempty"`
}

func valuesFor(args []string) ([]byte, error) {
	values := chartValues{Mode: "renamed", APIGroupSuffix: flagValue(args, "api-group-suffix", "pinnace.dev")}
	if namespaces := flagValue(args, "daemonset-namespaces", ""); namespaces != "" {
		values.DaemonSetNamespaces = strings.Split(namespaces, ",")
	}
	if file := flagValue(args, "signers-config", ""); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if err := yaml.Unmarshal(text, &values.SignersConfig); err != nil {
			return nil, err
		}
		delete(values.SignersConfig, "apiVersion")
		delete(values.SignersConfig, "kind")
	}
	if flagValue(args, "backup-cronjob", "") != "" {
		values.Backup = json.RawMessage(`{"schedule": "@daily", "volume": {"nfs": {"server": "nas", "path": "/"}}}`)
	}
	if values.APIGroupSuffix == "" {
		values.Mode = "takeover"
		delete(values.SignersConfig, "podSigners") // the server ignores them in a takeover, and the chart refuses them
	}
	return yaml.Marshal(values)
}

// shippedKubeconfig gives a service account the permissions that the chart grants to a server with the given flags, and returns its
// --kubeconfig flag. Calling it again for the same --service is like upgrading the release.
func shippedKubeconfig(ctx context.Context, cluster *kube.Cluster, args ...string) (string, error) {
	namespace, _, _ := strings.Cut(flagValue(args, "service", "pinnace-system/pinnace"), "/")
	values, err := valuesFor(args)
	if err != nil {
		return "", err
	}
	manifests, err := helm(ctx, cluster, values, "template", "pinnace", chart, "--kube-version=1.37.0", "--namespace="+namespace,
		"--set=etcd.generateCertificates=false", "--values=-")
	if err != nil {
		return "", err
	}
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		return "", err
	}
	client := kubernetes.NewForConfigOrDie(config)
	_, err = client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{Name: namespace}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return "", err
	}
	bindings, err := applyServerRBAC(ctx, dynamic.NewForConfigOrDie(config), manifests, namespace)
	if err != nil {
		return "", err
	}
	account, err := cluster.ServiceAccountToken(ctx, namespace, "pinnace")
	if err != nil {
		return "", err
	}
	for _, binding := range bindings {
		if err := awaitBinding(ctx, client, account, binding); err != nil {
			return "", err
		}
	}
	path := filepath.Join(cluster.Dir, namespace+".kubeconfig")
	return "--kubeconfig=" + path, kube.WriteKubeconfig(path, account)
}

// installed returns args with the --kubeconfig flag of shippedKubeconfig.
func installed(t *testing.T, cluster *kube.Cluster, args ...string) []string {
	t.Helper()
	kubeconfig, err := shippedKubeconfig(t.Context(), cluster, args...)
	require.NoError(t, err)
	return append(slices.Clip(args), kubeconfig)
}

// applyServerRBAC applies the chart's service account, its roles and the bindings of that account, which it returns. It appends the
// release's namespace to their names, so that a cluster can have several releases.
func applyServerRBAC(ctx context.Context, client dynamic.Interface, manifests []byte, release string) (bindings []rbacv1.RoleBinding, _ error) {
	for decoder := utilyaml.NewYAMLToJSONDecoder(bytes.NewReader(manifests)); ; {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(&object.Object); errors.Is(err, io.EOF) {
			return bindings, nil
		} else if err != nil {
			return nil, err
		}
		switch object.GetKind() {
		case "ServiceAccount":
		case "Role", "ClusterRole":
			object.SetName(object.GetName() + ":" + release)
		case "RoleBinding", "ClusterRoleBinding":
			var binding rbacv1.RoleBinding
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &binding); err != nil {
				return nil, err
			}
			if binding.Subjects[0].Kind != rbacv1.ServiceAccountKind || binding.Subjects[0].Name != "pinnace" {
				continue
			}
			if strings.HasPrefix(binding.RoleRef.Name, "pinnace:") {
				binding.RoleRef.Name += ":" + release
			}
			if err := unstructured.SetNestedField(object.Object, binding.RoleRef.Name, "roleRef", "name"); err != nil {
				return nil, err
			}
			object.SetName(object.GetName() + ":" + release)
			bindings = append(bindings, binding)
		default:
			continue
		}
		resource := object.GroupVersionKind().GroupVersion().WithResource(strings.ToLower(object.GetKind()) + "s")
		_, err := client.Resource(resource).Namespace(object.GetNamespace()).Apply(ctx, object.GetName(), object, metav1.ApplyOptions{FieldManager: "helm"})
		if err != nil {
			return nil, err
		}
	}
}

// awaitBinding waits until kube-apiserver grants the account the last rule of a binding's role.
func awaitBinding(ctx context.Context, admin kubernetes.Interface, account *rest.Config, binding rbacv1.RoleBinding) error {
	var rules []rbacv1.PolicyRule
	if binding.RoleRef.Kind == "Role" {
		role, err := admin.RbacV1().Roles(binding.Namespace).Get(ctx, binding.RoleRef.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		rules = role.Rules
	} else {
		role, err := admin.RbacV1().ClusterRoles().Get(ctx, binding.RoleRef.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		rules = role.Rules
	}
	rule := rules[len(rules)-1]
	attributes := &authorizationv1.ResourceAttributes{Namespace: binding.Namespace, Verb: rule.Verbs[0], Group: rule.APIGroups[0]}
	attributes.Resource, attributes.Subresource, _ = strings.Cut(rule.Resources[0], "/")
	if len(rule.ResourceNames) > 0 {
		attributes.Name = rule.ResourceNames[0]
	}
	reviews := kubernetes.NewForConfigOrDie(account).AuthorizationV1().SelfSubjectAccessReviews()
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: attributes}}
	err := wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, require.Timeout, true, func(ctx context.Context) (bool, error) {
		result, err := reviews.Create(ctx, review, metav1.CreateOptions{})
		return err == nil && result.Status.Allowed, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the permissions of %s: %w", binding.RoleRef.Name, err)
	}
	return nil
}
