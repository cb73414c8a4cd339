// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/emicklei/go-restful/v3"
	gocmp "github.com/google/go-cmp/cmp"
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	apistorage "k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/authentication/install"
	_ "k8s.io/kubernetes/pkg/apis/authorization/install"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	_ "k8s.io/kubernetes/pkg/apis/events/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	controllerrevisionstorage "k8s.io/kubernetes/pkg/registry/apps/controllerrevision/storage"
	"k8s.io/kubernetes/pkg/registry/apps/daemonset"
	daemonsetstorage "k8s.io/kubernetes/pkg/registry/apps/daemonset/storage"
	"k8s.io/kubernetes/pkg/registry/authentication/selfsubjectreview"
	"k8s.io/kubernetes/pkg/registry/authentication/tokenreview"
	"k8s.io/kubernetes/pkg/registry/authorization/localsubjectaccessreview"
	"k8s.io/kubernetes/pkg/registry/authorization/selfsubjectaccessreview"
	"k8s.io/kubernetes/pkg/registry/authorization/selfsubjectrulesreview"
	"k8s.io/kubernetes/pkg/registry/authorization/subjectaccessreview"
	"k8s.io/kubernetes/pkg/registry/certificates/certificates"
	certificatesstorage "k8s.io/kubernetes/pkg/registry/certificates/certificates/storage"
	bundlestorage "k8s.io/kubernetes/pkg/registry/certificates/clustertrustbundle/storage"
	leasestorage "k8s.io/kubernetes/pkg/registry/coordination/lease/storage"
	configmapstorage "k8s.io/kubernetes/pkg/registry/core/configmap/storage"
	eventstorage "k8s.io/kubernetes/pkg/registry/core/event/storage"
	"k8s.io/kubernetes/pkg/registry/core/namespace"
	namespacestorage "k8s.io/kubernetes/pkg/registry/core/namespace/storage"
	secretstorage "k8s.io/kubernetes/pkg/registry/core/secret/storage"
	serviceaccountstorage "k8s.io/kubernetes/pkg/registry/core/serviceaccount/storage"
	clusterrolestorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrole/storage"
	clusterrolebindingstorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding/storage"
	rolestorage "k8s.io/kubernetes/pkg/registry/rbac/role/storage"
	rolebindingstorage "k8s.io/kubernetes/pkg/registry/rbac/rolebinding/storage"
	"k8s.io/utils/clock"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// servedGroup is an API group with its endpoints, which have no storage backend.
type servedGroup struct {
	registry.Group
	as        schema.GroupVersion
	scheme    *scheme.Scheme
	endpoints map[string]rest.Storage
	// indexOptions records the index options that each store was created with, by resource.
	indexOptions map[string]indexOptions
}

type indexOptions struct {
	triggers apistorage.IndexerFuncs
	indexers *cache.Indexers
}

// serve builds the endpoints of every API group. The rename function maps a native group name to the name that is served.
func serve(t *testing.T, rename func(string) string) []servedGroup {
	t.Helper()
	var groups []servedGroup
	var names []scheme.Served
	for _, group := range builtingroups.Standalone() {
		as := schema.GroupVersion{Group: rename(group.Name), Version: group.Version}
		groups = append(groups, servedGroup{Group: group, as: as, indexOptions: map[string]indexOptions{}})
		names = append(names, scheme.Served{Group: group.Group, As: as})
	}
	s, err := scheme.New(names, scheme.Options{})
	require.NoError(t, err)
	for i := range groups {
		groups[i].scheme = s
		groups[i].endpoints, err = groups[i].Storage(registry.Deps{
			Scheme:       s.Scheme,
			GroupVersion: groups[i].as,
			Clock:        clock.RealClock{},
			Authorizer:   authorizerfactory.NewAlwaysAllowAuthorizer(),
			RESTOptions:  getter{served: &groups[i]},
		})
		require.NoError(t, err)
	}
	return groups
}

func upstreams(t *testing.T, rename func(string) string) []servedGroup {
	t.Helper()
	return slices.DeleteFunc(serve(t, rename), func(group servedGroup) bool { return !clientscheme.Scheme.IsGroupRegistered(group.Name) })
}

func native(name string) string { return name }

func renamed(name string) string {
	first, _, _ := strings.Cut(name, ".")
	return strings.TrimPrefix(first+".pinnace.dev", ".")
}

// getter returns RESTOptions without a storage backend, and records the index options of each store.
type getter struct {
	served *servedGroup
}

func (g getter) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	kinds, _, err := g.served.scheme.ObjectKinds(example)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	stored := kinds[0].GroupVersion() // a type that is registered in two groups is stored in the first
	for _, row := range g.served.Resources {
		if row.Plural == resource.Resource && row.StoredAs != "" {
			stored.Version = row.StoredAs
		}
	}
	config := storagebackend.NewDefaultConfig("/registry", g.served.scheme.Codecs.LegacyCodec(stored))
	config.EncodeVersioner = stored
	return generic.RESTOptions{
		StorageConfig:  config.ForResource(resource),
		ResourcePrefix: resource.Resource,
		Decorator: storageargs.Decorator(func(args storageargs.Args) (apistorage.Interface, factory.DestroyFunc, error) {
			g.served.indexOptions[resource.Resource] = indexOptions{triggers: args.Triggers, indexers: args.Indexers}
			return nil, func() {}, nil
		}),
	}, nil
}

func upstream() map[string]rest.Storage {
	return map[string]rest.Storage{
		"namespaces":                          &namespacestorage.REST{},
		"namespaces/status":                   &namespacestorage.StatusREST{},
		"namespaces/finalize":                 &namespacestorage.FinalizeREST{},
		"events":                              &eventstorage.REST{},
		"leases":                              &leasestorage.REST{},
		"configmaps":                          &configmapstorage.REST{},
		"secrets":                             &secretstorage.REST{},
		"serviceaccounts":                     &serviceaccountstorage.REST{},
		"daemonsets":                          &daemonsetstorage.REST{},
		"daemonsets/status":                   &daemonsetstorage.StatusREST{},
		"controllerrevisions":                 &controllerrevisionstorage.REST{},
		"roles":                               &rolestorage.REST{},
		"rolebindings":                        &rolebindingstorage.REST{},
		"clusterroles":                        &clusterrolestorage.REST{},
		"clusterrolebindings":                 &clusterrolebindingstorage.REST{},
		"certificatesigningrequests":          &certificatesstorage.REST{},
		"certificatesigningrequests/status":   &certificatesstorage.StatusREST{},
		"certificatesigningrequests/approval": &certificatesstorage.ApprovalREST{},
		"clustertrustbundles":                 &bundlestorage.REST{},
		"tokenreviews":                        &tokenreview.REST{},
		"selfsubjectreviews":                  &selfsubjectreview.REST{},
		"subjectaccessreviews":                &subjectaccessreview.REST{},
		"selfsubjectaccessreviews":            &selfsubjectaccessreview.REST{},
		"localsubjectaccessreviews":           &localsubjectaccessreview.REST{},
		"selfsubjectrulesreviews":             &selfsubjectrulesreview.REST{},
	}
}

// Each endpoint must implement the same k8s.io/apiserver interfaces as upstream's. rest.StorageWithReadiness is left out:
// upstream's namespace storage does not implement it, and ours does.
func TestEndpointInterfacesMatchUpstream(t *testing.T) {
	t.Parallel()
	interfaces := map[string]reflect.Type{
		"Creater":                      reflect.TypeFor[rest.Creater](),
		"NamedCreater":                 reflect.TypeFor[rest.NamedCreater](),
		"Getter":                       reflect.TypeFor[rest.Getter](),
		"GetterWithOptions":            reflect.TypeFor[rest.GetterWithOptions](),
		"Lister":                       reflect.TypeFor[rest.Lister](),
		"Watcher":                      reflect.TypeFor[rest.Watcher](),
		"Updater":                      reflect.TypeFor[rest.Updater](),
		"Patcher":                      reflect.TypeFor[rest.Patcher](),
		"GracefulDeleter":              reflect.TypeFor[rest.GracefulDeleter](),
		"CollectionDeleter":            reflect.TypeFor[rest.CollectionDeleter](),
		"CorruptObjectDeleterProvider": reflect.TypeFor[rest.CorruptObjectDeleterProvider](),
		"MayReturnFullObjectDeleter":   reflect.TypeFor[rest.MayReturnFullObjectDeleter](),
		"Connecter":                    reflect.TypeFor[rest.Connecter](),
		"TableConvertor":               reflect.TypeFor[rest.TableConvertor](),
		"Scoper":                       reflect.TypeFor[rest.Scoper](),
		"SingularNameProvider":         reflect.TypeFor[rest.SingularNameProvider](),
		"ShortNamesProvider":           reflect.TypeFor[rest.ShortNamesProvider](),
		"CategoriesProvider":           reflect.TypeFor[rest.CategoriesProvider](),
		"KindProvider":                 reflect.TypeFor[rest.KindProvider](),
		"GroupVersionKindProvider":     reflect.TypeFor[rest.GroupVersionKindProvider](),
		"GroupVersionAcceptor":         reflect.TypeFor[rest.GroupVersionAcceptor](),
		"StorageVersionProvider":       reflect.TypeFor[rest.StorageVersionProvider](),
		"StorageMetadata":              reflect.TypeFor[rest.StorageMetadata](),
		"ResetFieldsStrategy":          reflect.TypeFor[rest.ResetFieldsStrategy](),
		"ResetFieldsFilterStrategy":    reflect.TypeFor[rest.ResetFieldsFilterStrategy](),
	}
	theirs, seen := upstream(), map[string]bool{}
	for _, group := range upstreams(t, native) {
		for name, endpoint := range group.endpoints {
			other, ok := theirs[name]
			if !ok {
				t.Errorf("endpoint %s has no upstream endpoint to compare with", name)
				continue
			}
			seen[name] = true
			for what, i := range interfaces {
				if got, want := reflect.TypeOf(endpoint).Implements(i), reflect.TypeOf(other).Implements(i); got != want {
					t.Errorf("%s implements rest.%s: got %t, upstream has %t", name, what, got, want)
				}
			}
		}
	}
	for name := range theirs {
		if !seen[name] {
			t.Errorf("upstream's endpoint %s is not served", name)
		}
	}
}

// The discovery that k8s.io/apiserver derives from the endpoints must equal upstream's checked-in discovery documents.
func TestDiscovery(t *testing.T) {
	t.Parallel()
	theirs := upstreamDiscovery(t)
	accounts := theirs["/serviceaccounts"]
	accounts.Subresources = nil // Pinnace issues no tokens
	theirs["/serviceaccounts"] = accounts
	for name, rename := range map[string]func(string) string{"native": native, "renamed": renamed} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, group := range upstreams(t, rename) {
				resources, _ := install(t, group)
				for _, r := range resources {
					if diff := gocmp.Diff(theirs[group.Name+"/"+r.Resource], r); diff != "" {
						t.Errorf("discovery of %s differs (-upstream +ours):\n%s", r.Resource, diff)
					}
				}
			}
		})
	}
}

// Legacy discovery also contains storageVersionHash, which shows clients that two servers use the same storage version.
func TestLegacyDiscovery(t *testing.T) {
	t.Parallel()
	documents := upstreamDiscoveryDir(t)
	for _, group := range upstreams(t, native) {
		name := "apis__" + group.Name + "__v1.json"
		if group.Name == "" {
			name = "api__v1.json"
		}
		var theirs, ours metav1.APIResourceList
		read(t, filepath.Join(documents, name), &theirs)
		_, container := install(t, group)
		recorder := httptest.NewRecorder()
		container.ServeHTTP(recorder, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path.Join("/apis", group.as.String()), nil))
		if err := json.Unmarshal(recorder.Body.Bytes(), &ours); err != nil {
			t.Fatalf("decoding the discovery response: %v: %s", err, recorder.Body)
		}
		want := map[string]metav1.APIResource{}
		for _, r := range theirs.APIResources {
			want[r.Name] = r
		}
		if len(ours.APIResources) != len(group.endpoints) {
			t.Errorf("%s: got %d resources, want one for each of the %d endpoints", name, len(ours.APIResources), len(group.endpoints))
		}
		for _, r := range ours.APIResources {
			if diff := gocmp.Diff(want[r.Name], r); diff != "" {
				t.Errorf("legacy discovery of %s differs (-upstream +ours):\n%s", r.Name, diff)
			}
		}
	}
}

func TestResourceTable(t *testing.T) {
	t.Parallel()
	for _, group := range serve(t, native) {
		discovered := map[string]apidiscoveryv2.APIResourceDiscovery{}
		resources, _ := install(t, group)
		for _, r := range resources {
			discovered[r.Resource] = r
		}
		for _, row := range group.Resources {
			if diff := gocmp.Diff(discovered[row.Plural], discoveryOf(row)); diff != "" {
				t.Errorf("discovery of %s differs (-endpoint +table):\n%s", row.Plural, diff)
			}
			compareResetFields(t, group, row.Plural, row.ResetFields)
			for _, sub := range row.Subresources {
				compareResetFields(t, group, row.Plural+"/"+sub.Name, sub.ResetFields)
			}
		}
	}
}

func compareResetFields(t *testing.T, group servedGroup, endpoint string, paths []string) {
	t.Helper()
	var want map[fieldpath.APIVersion]*fieldpath.Set
	if paths != nil {
		set := fieldpath.NewSet()
		for _, path := range paths {
			var elements []any
			for element := range strings.SplitSeq(path, ".") {
				elements = append(elements, element)
			}
			set.Insert(fieldpath.MakePathOrDie(elements...))
		}
		want = map[fieldpath.APIVersion]*fieldpath.Set{fieldpath.APIVersion(group.as.String()): set}
	}
	if got := resetFields(group.endpoints[endpoint]); !sameFields(got, want) {
		t.Errorf("%s resets %v, but the resource table has %v", endpoint, got, want)
	}
}

func resetFields(endpoint rest.Storage) map[fieldpath.APIVersion]*fieldpath.Set {
	if strategy, ok := endpoint.(rest.ResetFieldsStrategy); ok {
		return strategy.GetResetFields()
	}
	return nil
}

func sameFields(a, b map[fieldpath.APIVersion]*fieldpath.Set) bool {
	if len(a) != len(b) {
		return false
	}
	for version, set := range a {
		if b[version] == nil || !set.Equals(b[version]) {
			return false
		}
	}
	return true
}

func TestResetFieldsMatchUpstream(t *testing.T) {
	t.Parallel()
	theirs := map[string]rest.ResetFieldsStrategy{
		"namespaces":                          namespace.Strategy,
		"namespaces/status":                   namespace.StatusStrategy,
		"namespaces/finalize":                 namespace.FinalizeStrategy,
		"daemonsets":                          daemonset.Strategy,
		"daemonsets/status":                   daemonset.StatusStrategy,
		"certificatesigningrequests":          certificates.Strategy,
		"certificatesigningrequests/status":   certificates.StatusStrategy,
		"certificatesigningrequests/approval": certificates.ApprovalStrategy,
	}
	for name, rename := range map[string]func(string) string{"native": native, "renamed": renamed} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, group := range upstreams(t, rename) {
				for name, endpoint := range group.endpoints {
					var want map[fieldpath.APIVersion]*fieldpath.Set
					if strategy, ok := theirs[name]; ok {
						// Compare only the served version. Upstream also lists reset fields for versions that Pinnace does not
						// serve.
						set := strategy.GetResetFields()[fieldpath.APIVersion(group.GroupVersion().String())]
						want = map[fieldpath.APIVersion]*fieldpath.Set{fieldpath.APIVersion(group.as.String()): set}
					}
					if got := resetFields(endpoint); !sameFields(got, want) {
						t.Errorf("%s resets %v, upstream %v", name, got, want)
					}
				}
			}
		})
	}
}

func TestFieldLabels(t *testing.T) {
	t.Parallel()
	labels := []string{"metadata.name", "metadata.namespace", "name", "involvedObject.name", "source", "reportingComponent", "reportingController",
		"regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid", "regarding.apiVersion", "regarding.resourceVersion", "regarding.fieldPath", "regarding", "spec.signerName", "spec.username", "status.phase", "status", "", "metadata.uid"}
	for _, group := range upstreams(t, native) {
		for _, row := range group.Resources {
			for _, label := range append(labels, row.SelectableFields...) {
				gvk := group.as.WithKind(row.Kind)
				wantLabel, wantValue, wantErr := legacyscheme.Scheme.ConvertFieldLabel(gvk, label, "value")
				gotLabel, gotValue, gotErr := group.scheme.ConvertFieldLabel(gvk, label, "value")
				if gotLabel != wantLabel || gotValue != wantValue || message(gotErr) != message(wantErr) {
					t.Errorf("%s %q: got %q, %q, %v, want %q, %q, %v", row.Kind, label, gotLabel, gotValue, gotErr, wantLabel, wantValue, wantErr)
				}
			}
		}
	}
}

func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// Only DaemonSets and Events have a default garbage collection policy, and only Namespaces return the object from a DELETE.
func TestDeletion(t *testing.T) {
	t.Parallel()
	type deletion struct {
		Policy  rest.GarbageCollectionPolicy
		Returns bool
	}
	want := map[string]deletion{
		"daemonsets":                 {Policy: rest.DeleteDependents},
		"controllerrevisions":        {},
		"roles":                      {},
		"rolebindings":               {},
		"clusterroles":               {},
		"clusterrolebindings":        {},
		"certificatesigningrequests": {},
		"clustertrustbundles":        {},
		"events":                     {Policy: rest.Unsupported},
		"configmaps":                 {},
		"secrets":                    {},
		"leases":                     {},
		"namespaces":                 {Returns: true},
		"serviceaccounts":            {Returns: true},
	}
	got := map[string]deletion{}
	for _, group := range upstreams(t, native) {
		for _, row := range group.Resources {
			if !row.Stored() {
				continue
			}
			store := storeOf(t, group.endpoints[row.Plural])
			d := deletion{Returns: store.ReturnDeletedObject}
			if policy, ok := store.DeleteStrategy.(rest.GarbageCollectionDeleteStrategy); ok {
				d.Policy = policy.DefaultGarbageCollectionPolicy(t.Context())
			}
			got[row.Plural] = d
		}
	}
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func upstreamDiscovery(t *testing.T) map[string]apidiscoveryv2.APIResourceDiscovery {
	t.Helper()
	resources := map[string]apidiscoveryv2.APIResourceDiscovery{}
	add := func(group string, version apidiscoveryv2.APIVersionDiscovery) {
		for _, r := range version.Resources {
			if version.Version == "v1" {
				resources[group+"/"+r.Resource] = sortSubresources(r)
			}
		}
	}
	documents := upstreamDiscoveryDir(t)
	var groups apidiscoveryv2.APIGroupDiscoveryList
	read(t, filepath.Join(documents, "aggregated_v2.json"), &groups)
	for _, group := range groups.Items {
		for _, version := range group.Versions {
			add(group.Name, version)
		}
	}
	var core metav1.APIResourceList
	read(t, filepath.Join(documents, "api__v1.json"), &core)
	converted, err := genericapi.ConvertGroupVersionIntoToDiscovery(core.APIResources)
	require.NoError(t, err)
	add("", apidiscoveryv2.APIVersionDiscovery{Version: "v1", Resources: converted})
	return resources
}

func upstreamDiscoveryDir(t *testing.T) string {
	t.Helper()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	require.NoError(t, err)
	return filepath.Join(strings.TrimSpace(string(dir)), "api", "discovery")
}

func read(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, into))
}

// install registers the endpoints with k8s.io/apiserver, and returns their discovery and the HTTP handler.
func install(t *testing.T, group servedGroup) ([]apidiscoveryv2.APIResourceDiscovery, *restful.Container) {
	t.Helper()
	version := genericapi.APIGroupVersion{
		Storage:                    group.endpoints,
		Root:                       "/apis",
		GroupVersion:               group.as,
		OptionsExternalVersion:     &schema.GroupVersion{Version: "v1"},
		Serializer:                 group.scheme.Codecs,
		ParameterCodec:             group.scheme.ParameterCodec,
		Typer:                      group.scheme,
		Creater:                    group.scheme,
		Convertor:                  group.scheme.Convertor,
		ConvertabilityChecker:      group.scheme,
		Defaulter:                  group.scheme,
		Namer:                      runtime.Namer(meta.NewAccessor()),
		UnsafeConvertor:            group.scheme.UnsafeConvertor,
		TypeConverter:              managedfields.NewDeducedTypeConverter(),
		EquivalentResourceRegistry: runtime.NewEquivalentResourceRegistry(),
		MinRequestTimeout:          time.Minute,
	}
	container := restful.NewContainer()
	resources, _, err := version.InstallREST(container)
	require.NoError(t, err)
	for i := range resources {
		resources[i] = sortSubresources(resources[i])
	}
	return resources, container
}

func discoveryOf(row resource.Resource) apidiscoveryv2.APIResourceDiscovery {
	kind := &metav1.GroupVersionKind{Kind: row.Kind}
	scope := apidiscoveryv2.ScopeCluster
	if row.Namespaced {
		scope = apidiscoveryv2.ScopeNamespace
	}
	d := apidiscoveryv2.APIResourceDiscovery{
		Resource: row.Plural, SingularResource: row.Singular, ResponseKind: kind, Scope: scope,
		ShortNames: row.ShortNames, Categories: row.Categories, Verbs: row.Verbs,
	}
	for _, sub := range row.Subresources {
		d.Subresources = append(d.Subresources, apidiscoveryv2.APISubresourceDiscovery{Subresource: sub.Name, ResponseKind: kind, Verbs: sub.Verbs})
	}
	return sortSubresources(d)
}

func sortSubresources(r apidiscoveryv2.APIResourceDiscovery) apidiscoveryv2.APIResourceDiscovery {
	slices.SortFunc(r.Subresources, func(a, b apidiscoveryv2.APISubresourceDiscovery) int {
		return cmp.Compare(a.Subresource, b.Subresource)
	})
	return r
}
