// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rest_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install" // registers the RBAC types for the upstream stores
	clusterrolestorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrole/storage"
	clusterrolebindingstorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding/storage"
	rolestorage "k8s.io/kubernetes/pkg/registry/rbac/role/storage"
	rolebindingstorage "k8s.io/kubernetes/pkg/registry/rbac/rolebinding/storage"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	rbacrest "github.com/pinnace-io/pinnace/internal/standalone/registry/rbac/rest"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// store pairs a registry store that has no storage backend with the scheme of its objects.
type store struct {
	*genericregistry.Store
	scheme *runtime.Scheme
}

func options(codec runtime.Codec) generic.RESTOptions {
	config := storagebackend.NewDefaultConfig("/registry", codec)
	config.EncodeVersioner = rbacv1.SchemeGroupVersion
	return generic.RESTOptions{
		StorageConfig:  config.ForResource(schema.GroupResource{Group: rbacv1.GroupName}),
		ResourcePrefix: "any",
		Decorator:      storageargs.Fixed(nil),
	}
}

func pinnaceStores(t *testing.T) map[string]store {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, rbac.Install(scheme, rbacv1.SchemeGroupVersion))
	provider := rbacrest.Provider{Scheme: scheme, GroupVersion: rbacv1.SchemeGroupVersion, Clock: clock.RealClock{}}
	endpoints, err := provider.Storage(options(legacyscheme.Codecs.LegacyCodec(rbacv1.SchemeGroupVersion)))
	require.NoError(t, err)
	stores := map[string]store{}
	for _, kind := range gen.RBACKinds() {
		endpoint := reflect.ValueOf(endpoints[strings.ToLower(kind)+"s"]).Elem()
		stores[kind] = store{endpoint.FieldByName("Store").Interface().(*genericregistry.Store), scheme}
	}
	return stores
}

// upstream returns kube-apiserver's RBAC stores by kind, without their privilege escalation checks.
func upstream(t *testing.T) map[string]store {
	t.Helper()
	options := options(legacyscheme.Codecs.LegacyCodec(rbacv1.SchemeGroupVersion))
	roles, err1 := rolestorage.NewREST(options)
	roleBindings, err2 := rolebindingstorage.NewREST(options)
	clusterRoles, err3 := clusterrolestorage.NewREST(options)
	clusterRoleBindings, err4 := clusterrolebindingstorage.NewREST(options)
	require.NoError(t, errors.Join(err1, err2, err3, err4))
	return map[string]store{
		"Role": {roles.Store, legacyscheme.Scheme}, "RoleBinding": {roleBindings.Store, legacyscheme.Scheme},
		"ClusterRole": {clusterRoles.Store, legacyscheme.Scheme}, "ClusterRoleBinding": {clusterRoleBindings.Store, legacyscheme.Scheme},
	}
}

type outcome struct {
	Object   runtime.Object
	Status   *metav1.Status
	Warnings []string
	Table    *metav1.Table
	// Log holds the messages about mismatches between declarative and hand-written validation.
	Log []string
}

// handle runs the store's strategy for an update of obj. If the old argument is nil, it runs the strategy for a create.
func (s store) handle(t *testing.T, ctx context.Context, obj, old runtime.Object) outcome {
	t.Helper()
	sink := &messages{}
	ctx = klog.NewContext(ctx, klog.New(sink))
	obj, old = s.toInternal(t, obj), s.toInternal(t, old)
	var result outcome
	var err error
	if old == nil {
		err = rest.BeforeCreate(s.CreateStrategy, ctx, obj)
		result.Warnings = s.CreateStrategy.WarningsOnCreate(ctx, obj)
	} else {
		err = rest.BeforeUpdate(s.UpdateStrategy, ctx, obj, old)
		result.Warnings = s.UpdateStrategy.WarningsOnUpdate(ctx, obj, old)
	}
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		seen := status.Status()
		result.Status = &seen
	} else if err != nil {
		t.Fatal(err)
	}
	if result.Table, err = s.TableConvertor.ConvertToTable(ctx, obj, nil); err != nil {
		t.Fatal(err)
	}
	result.Table.Rows[0].Object = runtime.RawExtension{}
	if result.Object, err = s.scheme.ConvertToVersion(obj, rbacv1.SchemeGroupVersion); err != nil {
		t.Fatal(err)
	}
	result.Log = sink.texts
	return result
}

func (s store) toInternal(t *testing.T, obj runtime.Object) runtime.Object {
	t.Helper()
	if obj == nil {
		return nil
	}
	out, err := s.scheme.ConvertToVersion(obj.DeepCopyObject(), schema.GroupVersion{Group: rbacv1.GroupName, Version: runtime.APIVersionInternal})
	require.NoError(t, err)
	return out
}

// Pinnace's and upstream's stores produce the same object, errors, warnings and table row. synctest freezes the clock for both.
func TestStoresMatchUpstream(t *testing.T) {
	t.Parallel()
	for _, kind := range gen.RBACKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ours, theirs := pinnaceStores(t)[kind], upstream(t)[kind]
				ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{
					APIGroup: rbacv1.GroupName, APIVersion: "v1", Resource: strings.ToLower(kind) + "s",
				})
				namespace := map[bool]string{true: "t"}[ours.CreateStrategy.NamespaceScoped()]
				ctx = request.WithNamespace(ctx, namespace)
				random := rand.New(rand.NewPCG(1, 1))
				accepted := 0
				const rounds = 1000
				for i := range rounds {
					var old runtime.Object
					if i%2 == 0 {
						old = gen.RandomRBAC(random, kind)
					}
					obj := gen.RandomRBACUpdate(random, kind, old)
					want, got := theirs.handle(t, ctx, obj, old), ours.handle(t, ctx, obj, old)
					if diff := cmp.Diff(want, got); diff != "" {
						t.Fatalf("object %d: new %+v, old %+v (-upstream +ours):\n%s", i, obj, old, diff)
					}
					if got.Status == nil {
						accepted++
					}
				}
				if accepted < rounds/10 || accepted > rounds*9/10 {
					t.Errorf("%d of %d objects were accepted, want a mix of accepted and rejected", accepted, rounds)
				}
			})
		})
	}
}

func TestPoliciesMatchUpstream(t *testing.T) {
	t.Parallel()
	ours := pinnaceStores(t)
	for kind, theirs := range upstream(t) {
		got, want := ours[kind].UpdateStrategy, theirs.UpdateStrategy
		if gotValue, wantValue := got.AllowCreateOnUpdate(t.Context()), want.AllowCreateOnUpdate(t.Context()); gotValue != wantValue {
			t.Errorf("%s: AllowCreateOnUpdate = %t, upstream %t", kind, gotValue, wantValue)
		}
		if gotValue, wantValue := got.AllowUnconditionalUpdate(t.Context()), want.AllowUnconditionalUpdate(t.Context()); gotValue != wantValue {
			t.Errorf("%s: AllowUnconditionalUpdate = %t, upstream %t", kind, gotValue, wantValue)
		}
	}
}

type messages struct{ texts []string }

func (m *messages) Init(logr.RuntimeInfo)                {}
func (m *messages) Enabled(int) bool                     { return true }
func (m *messages) Info(_ int, text string, _ ...any)    { m.texts = append(m.texts, text) }
func (m *messages) Error(_ error, text string, _ ...any) { m.texts = append(m.texts, text) }
func (m *messages) WithValues(...any) logr.LogSink       { return m }
func (m *messages) WithName(string) logr.LogSink         { return m }
