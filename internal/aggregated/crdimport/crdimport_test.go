// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/coordination"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Lease stands for a custom resource. test/customserver imports one from a real cluster.
const (
	leaseCRD = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: leases}, spec: {
		group: coordination.k8s.io, scope: Namespaced, names: {kind: Lease, plural: leases},
		versions: [{name: v0}, {name: v1, served: true, storage: true}]}}`
	routed = `{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.coordination.k8s.io}, spec: {service: {name: s}}}`
)

func lease(name, spec string) string {
	return fmt.Sprintf(`{apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {%s},
		metadata: {namespace: ns, name: %s, uid: uid-%[2]s, resourceVersion: "900"}}`, spec, name)
}

func edit(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

type fixture struct {
	*Importer
	storage storage.Interface
	// patchError is the host's response to a write.
	patchError error
}

func newFixture(t *testing.T, backend *etcd.Embedded, prefix string) *fixture {
	group := coordination.Group()
	s, err := scheme.New(scheme.Native([]resource.Group{group}), scheme.Options{})
	require.NoError(t, err)
	f := &fixture{
		Importer:   &Importer{Group: group, Scheme: s, Uncached: backend.Uncached(), KV: backend.KV(), EtcdPrefix: prefix},
		patchError: errors.New("ValidatingAdmissionPolicy 'freeze' denied request"),
	}
	leases := coordinationv1.Resource("leases")
	config := storagebackend.NewDefaultConfig("", s.Codecs.LegacyCodec(group.GroupVersion())).ForResource(leases)
	key := func(object runtime.Object) (string, error) { return storage.NamespaceKeyFunc(prefix+"/", object) }
	args := storageargs.Args{
		Config: config, ResourcePrefix: prefix, Key: key, New: group.Resources[0].New, NewList: group.Resources[0].NewList,
	}
	var destroy func()
	f.storage, destroy, err = args.Open(f.Decorate(backend.Uncached()))
	require.NoError(t, err)
	t.Cleanup(destroy)
	return f
}

// run imports from a host that has the objects, and checks the error.
func (f *fixture) run(t *testing.T, wantError string, manifests ...string) {
	t.Helper()
	var objects []runtime.Object
	for _, manifest := range manifests {
		object := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(edit(manifest, "\t", " ")), object))
		objects = append(objects, object)
	}
	host := fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{
		{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}: "CustomResourceDefinitionList",
		coordinationv1.SchemeGroupVersion.WithResource("leases"):                              "LeaseList",
	}, objects...)
	host.PrependReactor("patch", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
		return f.patchError != nil, nil, f.patchError
	})
	f.Host = host
	logger := ktesting.NewLogger(t, ktesting.NewConfig(ktesting.BufferLogs(true)))
	err := f.Run(klog.NewContext(t.Context(), logger))
	if (err == nil) != (wantError == "") || !strings.Contains(fmt.Sprint(err), wantError) {
		t.Errorf("got error %v, want %q", err, wantError)
	}
	log := logger.GetSink().(ktesting.Underlier).GetBuffer().String()
	if strings.Contains(log, "ERROR Imported") || strings.Contains(log, "ERROR Reading") {
		t.Errorf("progress is logged as an error:\n%s", log)
	}
}

func (f *fixture) wantUIDs(t *testing.T, want ...string) {
	t.Helper()
	var list coordinationv1.LeaseList
	require.NoError(t, f.storage.GetList(t.Context(), f.EtcdPrefix, storage.ListOptions{Predicate: storage.Everything, Recursive: true}, &list))
	var got []string
	for _, item := range list.Items {
		got = append(got, string(item.UID))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("stored UIDs (-want +got):\n%s", diff)
	}
}

func TestImport(t *testing.T) {
	backend, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir() + "/etcd"})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, backend.Close(context.WithoutCancel(t.Context()))) })
	a, b, c := lease("a", "holderIdentity: x"), lease("b", ""), lease("c", "")
	otherKind := edit(leaseCRD, "leases", "others")

	t.Run("refusals store nothing", func(t *testing.T) {
		f := newFixture(t, backend, "/refusals")
		f.run(t, "no served CustomResourceDefinition", edit(leaseCRD, "served: true", "served: false"))
		f.run(t, "no complete import", leaseCRD, routed, a)
		f.run(t, "must store others too", leaseCRD, otherKind, a)
		f.run(t, "the scope Cluster", edit(leaseCRD, "Namespaced", "Cluster"), a)
		f.run(t, "does not serve version v0", edit(leaseCRD, "name: v0", "name: v0, served: true"), a)
		f.run(t, "the subresource scale", edit(leaseCRD, "storage: true", "subresources: {scale: {specReplicasPath: .a}}"), a)
		f.run(t, "object ns/z: the server would drop or change spec.color", leaseCRD, a, lease("z", "color: red"))
		f.run(t, "change spec.renewTime", leaseCRD, lease("z", "renewTime: '2026-01-01T01:00:00.000000+01:00'"))
		f.run(t, "object ns/z: json: cannot unmarshal", leaseCRD, lease("z", "holderIdentity: 1"))
		f.patchError = errors.New("RBAC says no")
		f.run(t, "checking with a dry run that writes are denied: RBAC says no", leaseCRD, a)
		f.patchError = nil
		f.run(t, "still accepts changes", leaseCRD, a)
		f.wantUIDs(t)
	})

	t.Run("imports until the group is routed", func(t *testing.T) {
		f := newFixture(t, backend, "/repeats")
		f.run(t, "", leaseCRD, edit(otherKind, "name: v1", "name: v2"), edit(leaseCRD, "{name: leases}", "{name: x}", "coordination.", ""), a, b)
		f.wantUIDs(t, "uid-a", "uid-b")
		f.run(t, "", leaseCRD, edit(routed, "metadata: {", "metadata: {labels: {"+autoManagedLabel+": 'true'}, "), edit(a, "uid-a", "new"), c)
		f.wantUIDs(t, "new", "uid-c")
		f.run(t, "", leaseCRD, routed, b)
		f.run(t, "")
		f.wantUIDs(t, "new", "uid-c")

		require.NoError(t, f.storage.Delete(t.Context(), "/repeats/ns/a", &coordinationv1.Lease{}, nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{}))
		f.run(t, "written through this server", leaseCRD, b)
		f.wantUIDs(t, "uid-c")
	})

	t.Run("an interrupted import is not served", func(t *testing.T) {
		f := newFixture(t, backend, "/interrupted")
		f.run(t, "", leaseCRD, a)
		f.run(t, "storing leases.coordination.k8s.io", leaseCRD, b, lease("z", "holderIdentity: "+strings.Repeat("x", 4<<20)))
		f.run(t, "no complete import", leaseCRD, routed)
		f.run(t, "", leaseCRD, c)
		f.wantUIDs(t, "uid-c")
	})

	t.Run("the host's resource versions are expired", func(t *testing.T) {
		f := newFixture(t, backend, "/versions")
		current, err := f.storage.GetCurrentResourceVersion(t.Context())
		require.NoError(t, err)
		for version, expired := range map[uint64]bool{current: false, current + 1: true} {
			options := storage.ListOptions{ResourceVersion: fmt.Sprint(version), Predicate: storage.Everything, Recursive: true}
			listError := f.storage.GetList(t.Context(), "/versions", options, &coordinationv1.LeaseList{})
			watcher, watchError := f.storage.Watch(t.Context(), "/versions", options)
			if watchError == nil {
				watcher.Stop()
			}
			if apierrors.IsResourceExpired(listError) != expired || apierrors.IsResourceExpired(watchError) != expired {
				t.Errorf("version %d of %d: got %v and %v", version, current, listError, watchError)
			}
		}
	})
}
