// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"errors"
	"maps"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func groups() []resource.Group {
	return []resource.Group{apps.Group(), certificates.Group(), core.Group(), rbac.Group()}
}

func newScheme(t *testing.T, served []scheme.Served, options scheme.Options) *scheme.Scheme {
	t.Helper()
	s, err := scheme.New(served, options)
	require.NoError(t, err)
	return s
}

func renameGroup(group resource.Group, name string) scheme.Served {
	return scheme.Served{Group: group, As: schema.GroupVersion{Group: name, Version: group.Version}}
}

func goTypeNames(s *scheme.Scheme) map[string]string {
	out := map[string]string{}
	for gvk, t := range s.AllKnownTypes() {
		out[gvk.String()] = t.String()
	}
	return out
}

func metaTypes(gv schema.GroupVersion) map[string]string {
	out := map[string]string{}
	for kind, goType := range map[string]string{
		"CreateOptions": "v1.CreateOptions", "DeleteOptions": "v1.DeleteOptions", "GetOptions": "v1.GetOptions",
		"ListOptions": "v1.ListOptions", "PatchOptions": "v1.PatchOptions", "UpdateOptions": "v1.UpdateOptions",
		"WatchEvent": "v1.WatchEvent",
	} {
		out[gv.WithKind(kind).String()] = goType
	}
	// WatchEvent is also registered in the internal version of every group.
	out[schema.GroupVersionKind{Group: gv.Group, Version: runtime.APIVersionInternal, Kind: "WatchEvent"}.String()] = "v1.InternalEvent"
	return out
}

func unversionedTypes() map[string]string {
	return map[string]string{
		"/v1, Kind=Status": "v1.Status", "/v1, Kind=APIVersions": "v1.APIVersions", "/v1, Kind=APIGroup": "v1.APIGroup",
		"/v1, Kind=APIGroupList": "v1.APIGroupList", "/v1, Kind=APIResourceList": "v1.APIResourceList",
	}
}

// hubTypes lists each Go type under both v1 and the internal version of a group.
func hubTypes(group string, goTypes map[string]string) map[string]string {
	out := map[string]string{}
	for _, version := range []string{"v1", runtime.APIVersionInternal} {
		for kind, goType := range goTypes {
			out[schema.GroupVersionKind{Group: group, Version: version, Kind: kind}.String()] = goType
		}
	}
	return out
}

func merged(parts ...map[string]string) map[string]string {
	out := map[string]string{}
	for _, part := range parts {
		maps.Copy(out, part)
	}
	return out
}

func TestKnownTypes(t *testing.T) {
	t.Parallel()
	daemonSets := map[string]string{
		"DaemonSet": "v1.DaemonSet", "DaemonSetList": "v1.DaemonSetList",
		"ControllerRevision": "v1.ControllerRevision", "ControllerRevisionList": "v1.ControllerRevisionList",
	}
	requests := map[string]string{
		"CertificateSigningRequest":     "v1.CertificateSigningRequest",
		"CertificateSigningRequestList": "v1.CertificateSigningRequestList",
		"ClusterTrustBundle":            "v1.ClusterTrustBundle",
		"ClusterTrustBundleList":        "v1.ClusterTrustBundleList",
	}
	core := map[string]string{
		"Namespace": "v1.Namespace", "NamespaceList": "v1.NamespaceList", "Event": "v1.Event", "EventList": "v1.EventList",
		"ConfigMap": "v1.ConfigMap", "ConfigMapList": "v1.ConfigMapList", "Secret": "v1.Secret", "SecretList": "v1.SecretList",
		"ServiceAccount": "v1.ServiceAccount", "ServiceAccountList": "v1.ServiceAccountList",
	}
	roles, oldRoles := map[string]string{}, map[string]string{}
	for _, kind := range []string{"Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"} {
		roles[kind], roles[kind+"List"] = "v1."+kind, "v1."+kind+"List"
		oldRoles["rbac.authorization.k8s.io/v1beta1, Kind="+kind] = "v1." + kind
		oldRoles["rbac.authorization.k8s.io/v1alpha1, Kind="+kind] = "v1alpha1." + kind
	}
	tests := map[string]struct {
		served []scheme.Served
		want   map[string]string
	}{
		"native names": {
			served: scheme.Native(groups()),
			want: merged(
				unversionedTypes(),
				metaTypes(schema.GroupVersion{Group: "apps", Version: "v1"}), hubTypes("apps", daemonSets),
				metaTypes(schema.GroupVersion{Group: "certificates.k8s.io", Version: "v1"}), hubTypes("certificates.k8s.io", requests),
				metaTypes(schema.GroupVersion{Version: "v1"}), hubTypes("", core),
				metaTypes(schema.GroupVersion{Group: "rbac.authorization.k8s.io", Version: "v1"}), hubTypes("rbac.authorization.k8s.io", roles), oldRoles,
				map[string]string{
					"apps/v1beta2, Kind=DaemonSet":                                "v1.DaemonSet",
					"extensions/v1beta1, Kind=DaemonSet":                          "v1beta1.DaemonSet",
					"extensions/__internal, Kind=DaemonSet":                       "v1.DaemonSet",
					"apps/v1beta1, Kind=ControllerRevision":                       "v1.ControllerRevision",
					"apps/v1beta2, Kind=ControllerRevision":                       "v1.ControllerRevision",
					"certificates.k8s.io/v1beta1, Kind=CertificateSigningRequest": "v1beta1.CertificateSigningRequest",
					"certificates.k8s.io/v1alpha1, Kind=ClusterTrustBundle":       "v1.ClusterTrustBundle",
					"certificates.k8s.io/v1beta1, Kind=ClusterTrustBundle":        "v1.ClusterTrustBundle",
				},
			),
		},
		"a renamed group is registered only under its new name": {
			served: []scheme.Served{renameGroup(certificates.Group(), "certificates.pinnace.dev")},
			want: merged(
				unversionedTypes(), metaTypes(schema.GroupVersion{Version: "v1"}),
				metaTypes(schema.GroupVersion{Group: "certificates.pinnace.dev", Version: "v1"}),
				hubTypes("certificates.pinnace.dev", requests),
				map[string]string{
					"certificates.pinnace.dev/v1beta1, Kind=CertificateSigningRequest": "v1beta1.CertificateSigningRequest",
					"certificates.pinnace.dev/v1alpha1, Kind=ClusterTrustBundle":       "v1.ClusterTrustBundle",
					"certificates.pinnace.dev/v1beta1, Kind=ClusterTrustBundle":        "v1.ClusterTrustBundle",
				},
			),
		},
		"no groups": {
			want: merged(unversionedTypes(), metaTypes(schema.GroupVersion{Version: "v1"})),
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(test.want, goTypeNames(newScheme(t, test.served, scheme.Options{}))); diff != "" {
				t.Errorf("known types (-want +got):\n%s", diff)
			}
		})
	}
}

// TestKnownTypes compares only type names. This test checks that the hub types are those of k8s.io/api.
func TestHubTypesComeFromKubernetesAPI(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for kind, want := range map[schema.GroupKind]runtime.Object{
		{Group: "apps", Kind: "DaemonSet"}:                                &appsv1.DaemonSet{},
		{Group: "apps", Kind: "ControllerRevision"}:                       &appsv1.ControllerRevision{},
		{Group: "certificates.k8s.io", Kind: "CertificateSigningRequest"}: &certificatesv1.CertificateSigningRequest{},
		{Group: "", Kind: "Namespace"}:                                    &corev1.Namespace{},
		{Group: "rbac.authorization.k8s.io", Kind: "Role"}:                &rbacv1.Role{},
		{Group: "rbac.authorization.k8s.io", Kind: "RoleBinding"}:         &rbacv1.RoleBinding{},
		{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole"}:         &rbacv1.ClusterRole{},
		{Group: "rbac.authorization.k8s.io", Kind: "ClusterRoleBinding"}:  &rbacv1.ClusterRoleBinding{},
	} {
		for _, version := range []string{"v1", runtime.APIVersionInternal} {
			got, err := s.New(kind.WithVersion(version))
			require.NoError(t, err)
			if reflect.TypeOf(got) != reflect.TypeOf(want) {
				t.Errorf("%s in version %s is a %T, want %T", kind, version, got, want)
			}
		}
	}
}

func TestNewFails(t *testing.T) {
	t.Parallel()
	broken := errors.New("broken")
	installing := func(err error) resource.Group {
		return resource.Group{Name: "toys.example.com", Version: "v1", Install: func(*runtime.Scheme, schema.GroupVersion) error { return err }}
	}
	tests := map[string]struct {
		served []scheme.Served
		want   string
		wraps  error
	}{
		"one group twice": {
			served: []scheme.Served{renameGroup(core.Group(), ""), renameGroup(apps.Group(), "apps"), renameGroup(apps.Group(), "apps")},
			want:   `group "apps" is served twice`,
		},
		"two groups under one name": {
			served: []scheme.Served{renameGroup(apps.Group(), "pinnace.dev"), renameGroup(certificates.Group(), "pinnace.dev")},
			want:   `group "pinnace.dev" is served twice`,
		},
		"a group whose installation fails": {
			served: append(scheme.Native(groups()), renameGroup(installing(broken), "toys.pinnace.dev")),
			want:   `installing group "toys.pinnace.dev": broken`,
			wraps:  broken,
		},
		"served as the internal version": {
			served: []scheme.Served{{Group: installing(nil), As: schema.GroupVersion{Group: "toys.pinnace.dev", Version: runtime.APIVersionInternal}}},
			want:   `setting the version priority of group "toys.pinnace.dev": internal versions cannot be prioritized: toys.pinnace.dev/__internal`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := scheme.New(test.served, scheme.Options{})
			if err == nil || err.Error() != test.want || (!errors.Is(err, test.wraps) && test.wraps != nil) {
				t.Errorf("error is %v, want %s", err, test.want)
			}
			if got != nil {
				t.Error("got a scheme along with the error")
			}
		})
	}
}

func TestNative(t *testing.T) {
	t.Parallel()
	var got []string
	for _, served := range scheme.Native(groups()) {
		if served.As != served.GroupVersion() {
			t.Errorf("%s is served as %s", served.GroupVersion(), served.As)
		}
		got = append(got, served.As.String())
	}
	if diff := cmp.Diff([]string{"apps/v1", "certificates.k8s.io/v1", "v1", "rbac.authorization.k8s.io/v1"}, got); diff != "" {
		t.Errorf("groups (-want +got):\n%s", diff)
	}
}

func TestTwoSchemesShareNothing(t *testing.T) {
	t.Parallel()
	native := newScheme(t, scheme.Native(groups()), scheme.Options{})
	before := goTypeNames(native)
	renamed := newScheme(t, []scheme.Served{renameGroup(apps.Group(), "apps.pinnace.dev")}, scheme.Options{})
	if diff := cmp.Diff(before, goTypeNames(native)); diff != "" {
		t.Errorf("another scheme changed the known types (-before +after):\n%s", diff)
	}
	for name, test := range map[string]struct {
		scheme            *scheme.Scheme
		known, unknown    string
		prioritized, none schema.GroupVersion
	}{
		"native": {
			scheme: native, known: "apps/v1", unknown: "apps.pinnace.dev/v1",
			prioritized: schema.GroupVersion{Group: "apps", Version: "v1"}, none: schema.GroupVersion{Group: "apps.pinnace.dev", Version: "v1"},
		},
		"renamed": {
			scheme: renamed, known: "apps.pinnace.dev/v1", unknown: "apps/v1",
			prioritized: schema.GroupVersion{Group: "apps.pinnace.dev", Version: "v1"}, none: schema.GroupVersion{Group: "apps", Version: "v1"},
		},
	} {
		decoder := test.scheme.Codecs.UniversalDeserializer()
		if _, gvk, err := decoder.Decode([]byte(`{"apiVersion":"`+test.known+`","kind":"DaemonSet"}`), nil, nil); err != nil {
			t.Errorf("%s: %s is not decoded: %v", name, test.known, err)
		} else if got := gvk.GroupVersion().String(); got != test.known {
			t.Errorf("%s: decoded %s, want %s", name, got, test.known)
		}
		if _, _, err := decoder.Decode([]byte(`{"apiVersion":"`+test.unknown+`","kind":"DaemonSet"}`), nil, nil); !runtime.IsNotRegisteredError(err) {
			t.Errorf("%s: decoding %s gives %v, want an error that it is not registered", name, test.unknown, err)
		}
		if !test.scheme.IsVersionRegistered(test.prioritized) || test.scheme.IsVersionRegistered(test.none) {
			t.Errorf("%s: registered versions are %v", name, test.scheme.PrioritizedVersionsAllGroups())
		}
		if got := test.scheme.PrioritizedVersionsForGroup(test.prioritized.Group); len(got) == 0 || got[0] != test.prioritized {
			t.Errorf("%s: versions of %s are %v, want %s first", name, test.prioritized.Group, got, test.prioritized)
		}
	}
}

func TestRenamedGroupIsWrittenUnderItsName(t *testing.T) {
	t.Parallel()
	gv := schema.GroupVersion{Group: "certificates.pinnace.dev", Version: "v1"}
	s := newScheme(t, []scheme.Served{renameGroup(certificates.Group(), gv.Group)}, scheme.Options{})
	data, err := runtime.Encode(s.Codecs.LegacyCodec(gv), &certificatesv1.CertificateSigningRequest{Name: "x"})
	require.NoError(t, err)
	if want := `{"kind":"CertificateSigningRequest","apiVersion":"certificates.pinnace.dev/v1","metadata":{"name":"x"},"spec":{"request":null,"signerName":""},"status":{}}` + "\n"; string(data) != want {
		t.Errorf("got %s, want %s", data, want)
	}
}

func TestMediaTypes(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		options scheme.Options
		want    []string
	}{
		"by default": {want: []string{"application/json", "application/yaml", "application/vnd.kubernetes.protobuf"}},
		"with CBOR":  {options: scheme.Options{CBOR: true}, want: []string{"application/json", "application/yaml", "application/vnd.kubernetes.protobuf", "application/cbor"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScheme(t, scheme.Native(groups()), test.options)
			for _, negotiated := range []runtime.NegotiatedSerializer{s.Codecs, s.Requests} {
				var got []string
				for _, info := range negotiated.SupportedMediaTypes() {
					got = append(got, info.MediaType)
				}
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("media types of %T (-want +got):\n%s", negotiated, diff)
				}
			}
		})
	}
}

func TestParameterCodec(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for _, gv := range []schema.GroupVersion{{Version: "v1"}, {Group: "apps", Version: "v1"}} {
		var got metav1.ListOptions
		require.NoError(t, s.ParameterCodec.DecodeParameters(map[string][]string{"limit": {"7"}, "labelSelector": {"a=b"}}, gv, &got))
		if got.Limit != 7 || got.LabelSelector != "a=b" {
			t.Errorf("decoded %+v, want limit 7 and label selector a=b", got)
		}
	}
}
