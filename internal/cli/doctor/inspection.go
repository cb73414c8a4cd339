// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

type inspection struct {
	Clients
	Config
	// clockOffset is how far kube-apiserver's clock is ahead of the local one. It is used to check certificate validity.
	clockOffset time.Duration
	// standalone is true if the kubeconfig is for a standalone server instead of a cluster.
	standalone bool
	// statefulSet is set if the installation is a standalone server in the cluster.
	statefulSet *appsv1.StatefulSet
	all         []apiService
	// release is the name of the Helm release, or "" if Helm does not manage the installation.
	release string
	// The permissions check sets these. account is Pinnace's service account, as NAMESPACE:NAME, or "" if it is unknown.
	// nativeDenied is true if that account may not serve native CSRs.
	account      string
	nativeDenied bool
}

type apiService struct{ apiregistrationv1.APIService }

// port returns the Service port. The APIService must have a Service.
func (s *apiService) port() int { return int(ptr.Deref(s.Spec.Service.Port, 443)) }

func (s *apiService) groupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: s.Spec.Group, Version: s.Spec.Version}
}

func (s *apiService) destination() string {
	return s.Spec.Service.Namespace + "/" + s.Spec.Service.Name
}

func (s *apiService) available() apiregistrationv1.APIServiceCondition {
	for _, c := range s.Status.Conditions {
		if c.Type == apiregistrationv1.Available {
			return c
		}
	}
	return apiregistrationv1.APIServiceCondition{Status: apiregistrationv1.ConditionUnknown, Message: "kube-apiserver has not checked it yet"}
}

func (s *apiService) isAvailable() bool {
	return s.available().Status == apiregistrationv1.ConditionTrue
}

func (insp *inspection) read(ctx context.Context, path string, target any) (*Response, error) {
	response, err := insp.Paths.Get(ctx, path)
	if err != nil {
		return nil, err
	}
	if err := response.err(); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(response.Body, target); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return response, nil
}

func (insp *inspection) apiServices(ctx context.Context) ([]apiService, error) {
	if insp.all != nil {
		return insp.all, nil
	}
	var list struct{ Items []apiService }
	if _, err := insp.read(ctx, "/apis/apiregistration.k8s.io/v1/apiservices", &list); err != nil {
		return nil, err
	}
	insp.all = list.Items
	return insp.all, nil
}

func (insp *inspection) pointsToService(s *apiService) bool {
	return s.Spec.Service != nil && s.destination() == insp.Service.String()
}

func (insp *inspection) ownAPIServices(ctx context.Context) ([]apiService, error) {
	all, err := insp.apiServices(ctx)
	return slices.DeleteFunc(slices.Clone(all), func(s apiService) bool { return !insp.pointsToService(&s) }), err
}

// group is a group version that Pinnace serves. servedAs is its name in this cluster, which may have a suffix.
type group struct {
	resource.Group
	servedAs schema.GroupVersion
}

func (g group) apiService() string { return g.servedAs.Version + "." + g.servedAs.Group }

func (g group) native() bool { return kubegroups.Contains(g.servedAs.Group) }

func (g group) serves(version string) bool {
	return slices.ContainsFunc(g.ServedVersions(), func(insp resource.Version) bool { return insp.Name == version })
}

// nameSetting names the setting that determines the group's name, for use in messages to the user.
func (g group) nameSetting() string {
	if kubegroups.Renameable(g.Name) {
		return "--api-group-suffix"
	}
	return "group name"
}

// groups returns the group versions that Pinnace can serve in aggregated mode.
func (insp *inspection) groups(ctx context.Context) ([]group, error) {
	all, err := insp.apiServices(ctx)
	if err != nil {
		return nil, err
	}
	suffix, available := insp.GroupSuffix, insp.Server.groups()
	for _, s := range all {
		// Do not infer a suffix from an out-of-tree group such as apps.example.com, whose name only resembles a renamed group.
		declared := slices.ContainsFunc(available, func(g registry.Group) bool { return g.Name == s.Spec.Group })
		if suffix == "" && insp.pointsToService(&s) && !declared {
			suffix = suffixOf(s.groupVersion())
		}
	}
	if suffix == "" && !slices.ContainsFunc(all, func(s apiService) bool { return insp.pointsToService(&s) }) {
		pods, _ := insp.pods(ctx) // the permissions check reports an error
		suffix = newestOf(pods).flag("--api-group-suffix")
	}
	var out []group
	for _, g := range available {
		if g.StandaloneOnly {
			continue
		}
		servedAs := schema.GroupVersion{Group: kubegroups.WithSuffix(g.Name, suffix)}
		for _, version := range g.ServedVersions() {
			servedAs.Version = version.Name
			out = append(out, group{Group: g.Group, servedAs: servedAs})
		}
	}
	return out, nil
}

// suffixOf infers --api-group-suffix from a renamed group. It returns "" for a native or unknown group.
func suffixOf(gv schema.GroupVersion) string {
	first, suffix, _ := strings.Cut(gv.Group, ".")
	for _, g := range builtingroups.Standalone() {
		if native, _, _ := strings.Cut(g.Name, "."); native == first && g.Name != gv.Group {
			return suffix
		}
	}
	return ""
}

// reachable returns the groups whose APIService points to Pinnace and is available.
func (insp *inspection) reachable(ctx context.Context) ([]group, error) {
	groups, err := insp.groups(ctx)
	if err != nil {
		return nil, err
	}
	services, err := insp.ownAPIServices(ctx)
	return slices.DeleteFunc(groups, func(g group) bool {
		return !slices.ContainsFunc(services, func(s apiService) bool { return s.groupVersion() == g.servedAs && s.isAvailable() })
	}), err
}

func (insp *inspection) service(ctx context.Context) (*corev1.Service, error) {
	return insp.Kube.CoreV1().Services(insp.Service.Namespace).Get(ctx, insp.Service.Name, metav1.GetOptions{})
}

// errOutOfCluster means that Pinnace runs outside the cluster.
var errOutOfCluster = errors.New("the Service selects no pods")

// pods returns the pods that the Service selects, ready or not. It returns errOutOfCluster if the Service is not backed by pods.
func (insp *inspection) pods(ctx context.Context) ([]corev1.Pod, error) {
	service, err := insp.service(ctx)
	if err != nil {
		return nil, err
	}
	if len(service.Spec.Selector) == 0 {
		return nil, errOutOfCluster
	}
	pods, err := insp.Kube.CoreV1().Pods(insp.Service.Namespace).List(ctx, metav1.ListOptions{LabelSelector: labels.SelectorFromSet(service.Spec.Selector).String()})
	if err != nil {
		return nil, err
	}
	// A Service that was changed to type ExternalName keeps its selector, although no pods back it.
	if len(pods.Items) == 0 && service.Spec.Type == corev1.ServiceTypeExternalName {
		return nil, errOutOfCluster
	}
	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return pod.Labels[backupHelperLabel] != "" }), nil
}

// secret returns the serving certificate's Secret, or an empty Secret if it does not exist.
func (insp *inspection) secret(ctx context.Context) (*corev1.Secret, error) {
	secret, err := insp.Kube.CoreV1().Secrets(insp.Service.Namespace).Get(ctx, insp.ServingSecret, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return &corev1.Secret{}, nil
	}
	return secret, err
}

// joinNames formats names as "a, b and c".
func joinNames(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}

// summarizeNames formats names as "a, b, c and 2 more".
func summarizeNames(names []string) string { return joinAtMost(names, 3) }

func joinAtMost(names []string, most int) string {
	if len(names) <= most {
		return joinNames(names)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
