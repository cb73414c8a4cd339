// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"path"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// A marker says that a database has had an ACME credential or account, and stays after the object is deleted. A restore can
// therefore tell an object that was withdrawn from one that a database has never seen. Revisions cannot, because a copy of a
// database repeats those of the original.
//
// A marker without its object means a withdrawal, so the object is always written first.
const (
	// markerDir is among the keys of the API group, which backups include. It sorts after the objects.
	markerDir     = "acmemarkers"
	markerTimeout = 5 * time.Second
)

// MarkerValue is the value of every marker.
const MarkerValue = "{}"

// MarkerKey returns the key of an object's marker.
func MarkerKey(objectKey, uid string) string {
	resource := path.Dir(objectKey)
	return path.Join(path.Dir(resource), markerDir, path.Base(resource)+":"+path.Base(objectKey)+":"+uid)
}

// ParseMarker reverses MarkerKey. It returns false for any other key.
func ParseMarker(key string) (objectKey, uid string, isMarker bool) {
	dir := path.Dir(key)
	if path.Base(dir) != markerDir {
		return "", "", false
	}
	resource, rest, _ := strings.Cut(path.Base(key), ":")
	name, uid, found := strings.Cut(rest, ":")
	objectKey = path.Join(path.Dir(dir), resource, name)
	return objectKey, uid, found && IsACMEGrant(objectKey)
}

// WithMarkers makes the storage of ACME credentials and accounts write their markers.
func WithMarkers(decorate generic.StorageDecorator, kv clientv3.KV, etcdPrefix string) generic.StorageDecorator {
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := args.Open(decorate)
		if err == nil && IsACMEGrant(path.Join(args.ResourcePrefix, "name")) {
			s = markingStorage{Interface: s, kv: kv, prefix: etcdPrefix}
		}
		return s, destroy, err
	})
}

type markingStorage struct {
	storage.Interface
	kv     clientv3.KV
	prefix string
}

func (s markingStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	if err := s.Interface.Create(ctx, key, obj, out, ttl); err != nil {
		return err
	}
	s.mark(ctx, key, obj)
	return nil
}

// Delete writes the marker too, because the objects of v0.6.0 and earlier have none.
func (s markingStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, cached runtime.Object, options storage.DeleteOptions,
) error {
	if err := s.Interface.Delete(ctx, key, out, preconditions, validate, cached, options); err != nil {
		return err
	}
	s.mark(ctx, key, out)
	return nil
}

// mark only logs a failure, because the request has taken effect.
func (s markingStorage) mark(ctx context.Context, key string, obj runtime.Object) {
	object, ok := obj.(metav1.Object)
	if !ok || object.GetUID() == "" {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), markerTimeout)
	defer cancel()
	marker := MarkerKey(path.Join("/", s.prefix, key), string(object.GetUID()))
	// After a crash, a restore reads only conditional writes from the write-ahead log.
	isNew := clientv3.Compare(clientv3.ModRevision(marker), "=", 0)
	if _, err := s.kv.Txn(ctx).If(isNew).Then(clientv3.OpPut(marker, MarkerValue)).Commit(); err != nil {
		klog.FromContext(ctx).Error(err, "Failed to store the marker by which a restore recognizes a withdrawal", "key", key)
	}
}
