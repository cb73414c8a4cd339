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

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kubegroups"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// visit is one look at an installation, and what several checks want to know of it.
type visit struct {
	Clients
	Config
	// ahead is how far the clock of kube-apiserver, which certificates are valid by, is ahead of ours.
	ahead time.Duration
	// all is asked for once.
	all []apiService
}

// apiService is what matters of an APIService (k8s.io/kube-aggregator/pkg/apis/apiregistration/v1).
type apiService struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		// Service is nil where kube-apiserver serves the group itself.
		Service *struct {
			Namespace, Name string
			Port            int32
		}
		Group, Version        string
		CABundle              []byte
		InsecureSkipTLSVerify bool
	}
	Status struct {
		Conditions []condition
	}
}

type condition struct {
	Type, Status, Reason, Message string
	// LastTransitionTime is when Status changed.
	LastTransitionTime metav1.Time
}

func (s *apiService) groupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: s.Spec.Group, Version: s.Spec.Version}
}

// destination is the namespace and the name of the Service, with a slash between them.
func (s *apiService) destination() string {
	return s.Spec.Service.Namespace + "/" + s.Spec.Service.Name
}

// available returns the condition that says whether kube-apiserver sends requests.
func (s *apiService) available() condition {
	for _, c := range s.Status.Conditions {
		if c.Type == "Available" {
			return c
		}
	}
	return condition{Status: string(metav1.ConditionUnknown), Message: "kube-apiserver has not checked it yet"}
}

func (s *apiService) works() bool { return s.available().Status == string(metav1.ConditionTrue) }

// read asks for a path and decodes the answer.
func (v *visit) read(ctx context.Context, path string, into any) (*Answer, error) {
	answer, err := v.Paths.Get(ctx, path)
	if err != nil {
		return nil, err
	}
	if err := answer.err(); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(answer.Body, into); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return answer, nil
}

// apiServices returns those of the cluster.
func (v *visit) apiServices(ctx context.Context) ([]apiService, error) {
	if v.all != nil {
		return v.all, nil
	}
	var list struct{ Items []apiService }
	if _, err := v.read(ctx, "/apis/apiregistration.k8s.io/v1/apiservices", &list); err != nil {
		return nil, err
	}
	v.all = list.Items
	return v.all, nil
}

func (v *visit) leadsHere(s *apiService) bool {
	return s.Spec.Service != nil && s.destination() == v.Service.String()
}

// ours returns the APIServices that lead to Pinnace.
func (v *visit) ours(ctx context.Context) ([]apiService, error) {
	all, err := v.apiServices(ctx)
	return slices.DeleteFunc(slices.Clone(all), func(s apiService) bool { return !v.leadsHere(&s) }), err
}

// group is a group version that Pinnace serves, under the name that it has in this cluster.
type group struct {
	resource.Group
	as schema.GroupVersion
}

// apiService is the name of the one that the group needs.
func (g group) apiService() string { return g.as.Version + "." + g.as.Group }

// native reports whether the group has the name of a Kubernetes group.
func (g group) native() bool { return kubegroups.Contains(g.as.Group) }

func (g group) serves(version string) bool {
	return slices.ContainsFunc(g.ServedVersions(), func(v resource.Version) bool { return v.Name == version })
}

// renameable reports whether --api-group-suffix applies to a declared group. It leaves out-of-tree groups alone.
func renameable(name string) bool { return kubegroups.Contains(name) || name == pkiv1alpha1.GroupName }

// nameSetting is what a user changes to give the group another name.
func (g group) nameSetting() string {
	if renameable(g.Name) {
		return "--api-group-suffix"
	}
	return "group name"
}

// groups returns what Pinnace can serve here: all but what is always the cluster's own.
func (v *visit) groups(ctx context.Context) ([]group, error) {
	all, err := v.apiServices(ctx)
	if err != nil {
		return nil, err
	}
	suffix, available := v.GroupSuffix, v.Server.groups()
	for _, s := range all {
		// An out-of-tree group such as apps.example.com only looks renamed.
		declared := slices.ContainsFunc(available, func(g registry.Group) bool { return g.Name == s.Spec.Group })
		if suffix == "" && v.leadsHere(&s) && !declared {
			suffix = suffixOf(s.groupVersion())
		}
	}
	var out []group
	for _, g := range available {
		if g.StandaloneOnly {
			continue
		}
		as := g.GroupVersion()
		if suffix != "" && renameable(g.Name) {
			first, _, _ := strings.Cut(g.Name, ".")
			as.Group = first + "." + suffix
		}
		for _, version := range g.ServedVersions() {
			as.Version = version.Name
			out = append(out, group{Group: g.Group, as: as})
		}
	}
	return out, nil
}

// suffixOf returns what --api-group-suffix was if Pinnace serves a group; "" if that has a native name, or isn't Pinnace's.
func suffixOf(gv schema.GroupVersion) string {
	first, suffix, _ := strings.Cut(gv.Group, ".")
	for _, g := range registry.Groups() {
		if native, _, _ := strings.Cut(g.Name, "."); native == first && g.Name != gv.Group {
			return suffix
		}
	}
	return ""
}

// reachable returns the groups that kube-apiserver sends to Pinnace.
func (v *visit) reachable(ctx context.Context) ([]group, error) {
	groups, err := v.groups(ctx)
	if err != nil {
		return nil, err
	}
	services, err := v.ours(ctx)
	return slices.DeleteFunc(groups, func(g group) bool {
		return !slices.ContainsFunc(services, func(s apiService) bool { return s.groupVersion() == g.as && s.works() })
	}), err
}

// service returns the one of Pinnace.
func (v *visit) service(ctx context.Context) (*corev1.Service, error) {
	return v.Kube.CoreV1().Services(v.Service.Namespace).Get(ctx, v.Service.Name, metav1.GetOptions{})
}

// errOutside means that Pinnace isn't in the cluster.
var errOutside = errors.New("the Service selects no pods")

// behind returns the pods behind the Service, ready or not. Its error is errOutside where the Service isn't for pods.
func (v *visit) behind(ctx context.Context) ([]corev1.Pod, error) {
	service, err := v.service(ctx)
	if err != nil {
		return nil, err
	}
	if len(service.Spec.Selector) == 0 {
		return nil, errOutside
	}
	pods, err := v.Kube.CoreV1().Pods(v.Service.Namespace).List(ctx, metav1.ListOptions{LabelSelector: labels.SelectorFromSet(service.Spec.Selector).String()})
	if err != nil {
		return nil, err
	}
	// A Service that was patched to an external name keeps its selector.
	if len(pods.Items) == 0 && service.Spec.Type == corev1.ServiceTypeExternalName {
		return nil, errOutside
	}
	return pods.Items, nil
}

// secret returns the one that Pinnace keeps its certificate in, an empty one if there is none.
func (v *visit) secret(ctx context.Context) (*corev1.Secret, error) {
	secret, err := v.Kube.CoreV1().Secrets(v.Service.Namespace).Get(ctx, v.ServingSecret, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return &corev1.Secret{}, nil
	}
	return secret, err
}

// list joins names for a sentence.
func list(of []string) string {
	if len(of) < 2 {
		return strings.Join(of, "")
	}
	return strings.Join(of[:len(of)-1], ", ") + " and " + of[len(of)-1]
}

// some names the first ones, and how many more there are.
func some(of []string) string {
	const most = 3
	if len(of) <= most {
		return list(of)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(of[:most], ", "), len(of)-most)
}
