// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/storagebackend"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestPriority(t *testing.T) {
	t.Parallel()
	secret := func(version string, size int, finalizers ...string) runtime.Object {
		return &corev1.Secret{ResourceVersion: version, Finalizers: finalizers, Data: map[string][]byte{"a": make([]byte, size)}}
	}
	lease := func(size int) runtime.Object {
		return &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new(strings.Repeat("a", size))}}
	}
	server := user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}}
	namesake := user.DefaultInfo{Name: user.APIServerUser, Groups: []string{"ops"}}
	account := func(deactivated bool, size int) runtime.Object {
		return &pkiv1alpha1.ACMEAccount{Spec: pkiv1alpha1.ACMEAccountSpec{Deactivated: deactivated, CredentialName: strings.Repeat("a", size)}}
	}
	record, revocation := &pkiv1alpha1.IssuedCertificate{}, &pkiv1alpha1.CertificateRevocation{}
	for name, tt := range map[string]struct {
		user              user.DefaultInfo
		verb, subresource string
		obj, old          runtime.Object
		want              priority
	}{
		"create":                         {obj: secret("", 1), want: ordinary},
		"update of the same size":        {obj: secret("", 1), old: secret("123", 1), want: ordinary},
		"finalizer removal":              {obj: secret("", 1), old: secret("123", 1, "a"), want: maintenance},
		"finalizer removal with growth":  {obj: secret("", 100), old: secret("123", 1, "a"), want: ordinary},
		"delete":                         {verb: "delete", obj: secret("", 1, "orphan"), old: secret("123", 1), want: maintenance},
		"a user's Lease":                 {obj: lease(50), old: lease(0), want: maintenance},
		"a user's large Lease":           {obj: lease(5000), old: lease(0), want: ordinary},
		"a user's new Lease":             {obj: lease(50), want: ordinary},
		"the server's Lease":             {user: server, obj: lease(50), want: essential},
		"the Lease of its namesake":      {user: namesake, obj: lease(50), want: ordinary},
		"record":                         {user: server, obj: record, want: ordinary},
		"status of a record":             {subresource: "status", obj: record, old: record, want: essential},
		"revocation":                     {obj: revocation, want: essential},
		"metadata of a revocation":       {obj: revocation, old: revocation, want: ordinary},
		"CA":                             {obj: &pkiv1alpha1.CertificateAuthority{}, want: essential},
		"deactivation":                   {obj: account(true, 100), old: account(false, 1), want: essential},
		"deactivation with growth":       {obj: account(true, 9000), old: account(false, 1), want: ordinary},
		"second deactivation":            {obj: account(true, 1), old: account(true, 1), want: ordinary},
		"a new deactivated account":      {obj: account(true, 1), want: ordinary},
		"an Event of the server":         {user: server, obj: &corev1.Event{}, want: ordinary},
		"the server keeps the same size": {user: server, obj: secret("", 1), old: secret("123", 1), want: maintenance},
	} {
		ctx := request.WithRequestInfo(request.WithUser(t.Context(), &tt.user), &request.RequestInfo{Verb: tt.verb, Subresource: tt.subresource})
		if got := priorityOf(ctx, tt.obj, tt.old); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}

// fakeDatabase is a Database whose usage drops to 1 MiB when it is compacted.
type fakeDatabase struct {
	status       etcd.Status
	defragmented bool
}

func (d *fakeDatabase) Status(context.Context) (etcd.Status, error) { return d.status, nil }

func (d *fakeDatabase) Compact(context.Context) error {
	d.status.InUseBytes = 1 << 20
	return nil
}

func (d *fakeDatabase) Defragment(context.Context) error {
	d.status.DatabaseBytes, d.status.Alarms, d.defragmented = d.status.InUseBytes, nil, true
	return nil
}

func TestQuota(t *testing.T) {
	t.Parallel()
	const (
		mib   = 1 << 20
		quota = 1024 << 20
	)
	for name, tt := range map[string]struct {
		config                 Config
		status                 etcd.Status
		admitted, defragmented bool
	}{
		"old revisions":             {Config{Reclaim: true}, etcd.Status{QuotaBytes: quota, DatabaseBytes: 900 * mib, InUseBytes: 900 * mib}, true, false},
		"free pages":                {Config{Reclaim: true}, etcd.Status{QuotaBytes: quota, DatabaseBytes: 1000 * mib, InUseBytes: mib}, true, true},
		"an alarm":                  {Config{Reclaim: true}, etcd.Status{QuotaBytes: quota, DatabaseBytes: mib, Alarms: []string{"NOSPACE"}}, true, true},
		"Reclaim is off":            {Config{}, etcd.Status{QuotaBytes: quota, InUseBytes: 900 * mib}, false, false},
		"etcd reports no quota":     {Config{QuotaBytes: quota}, etcd.Status{InUseBytes: 900 * mib}, false, false},
		"etcd has no quota":         {Config{QuotaBytes: quota}, etcd.Status{QuotaBytes: -1, InUseBytes: 2 * quota}, true, false},
		"embedded, below the quota": {Config{Embedded: true, QuotaBytes: quota}, etcd.Status{QuotaBytes: EmbeddedQuota(quota), InUseBytes: quota - mib}, true, false},
		"embedded, above the quota": {Config{Embedded: true, QuotaBytes: quota}, etcd.Status{QuotaBytes: EmbeddedQuota(quota), InUseBytes: quota}, false, false},
	} {
		database := &fakeDatabase{status: tt.status}
		tt.config.Database = database
		err := New(tt.config).disk.admit(t.Context(), mib, ordinary)
		if (err == nil) != tt.admitted || database.defragmented != tt.defragmented {
			t.Errorf("%s: got error %v and defragmented %t", name, err, database.defragmented)
		}
	}
}

// This test fails if k8s.io/apiserver changes the unexported fields that the history type accesses, or their meaning.
func TestTrimHistory(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	backend, err := etcd.Start(ctx, etcd.EmbeddedConfig{DataDir: t.TempDir()})
	require.NoError(t, err)
	defer func() { require.NoError(t, backend.Close(ctx)) }()
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	codecs := serializer.NewCodecFactory(scheme)
	codec := codecs.CodecForVersions(codecs.LegacyCodec(corev1.SchemeGroupVersion), codecs.UniversalDeserializer(), corev1.SchemeGroupVersion, corev1.SchemeGroupVersion)
	args := storageargs.Args{
		Config:         storagebackend.NewDefaultConfig("", codec).ForResource(corev1.Resource("secrets")),
		ResourcePrefix: "/secrets",
		New:            func() runtime.Object { return &corev1.Secret{} },
		NewList:        func() runtime.Object { return &corev1.SecretList{} },
		Key:            func(obj runtime.Object) (string, error) { return storage.NoNamespaceKeyFunc("/secrets/", obj) },
		Attributes:     storage.DefaultClusterScopedAttr,
	}
	s, destroy, err := args.Open(backend.Decorator())
	require.NoError(t, err)
	defer destroy()
	h, err := historyOf(s.(*cacher.CacheDelegator))
	require.NoError(t, err)

	from := func(version string) watch.Event {
		w, err := s.Watch(ctx, "/secrets", storage.ListOptions{ResourceVersion: version, Recursive: true, Predicate: storage.Everything})
		require.NoError(t, err)
		defer w.Stop()
		return <-w.ResultChan()
	}
	require.Eventually(t, s.ReadinessCheck)
	var versions []string
	for round := range 2 { // each round grows the 100-slot event buffer, and then trims it
		for n := range 105 {
			secret := &corev1.Secret{Name: fmt.Sprintf("%d-%d", round, n), Data: map[string][]byte{"a": make([]byte, 20_000)}}
			require.NoError(t, s.Create(ctx, "/secrets/"+secret.Name, secret, secret, 0))
			versions = append(versions, secret.ResourceVersion)
		}
		last := len(versions) - 1
		from(versions[last-1]) // blocks until the watch cache has the last Secret
		h.trim(50_000)
		if event := from(versions[last-2]); event.Type != watch.Added {
			t.Errorf("a watch of the last two events got %+v", event)
		}
		if event := from(versions[last-3]); event.Type != watch.Error || !apierrors.IsResourceExpired(apierrors.FromObject(event.Object)) {
			t.Errorf("a watch of a dropped event got %s, want 410", event.Type)
		}
	}

	guarded := &guardedStorage{history: h, largestSize: new(atomic.Int64)}
	guarded.largestSize.Store(1 << 20) // simulate a large object that has since been deleted
	guarded.remeasure()
	if got := guarded.largestSize.Load(); got < 20_000 || got > 25_000 {
		t.Errorf("the largest object has %d bytes, want just over 20,000", got)
	}
}
