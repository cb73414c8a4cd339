// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customkinds

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/storage/value"

	"github.com/pinnace-io/pinnace/internal/etcd/paging"
)

const (
	// pageSize is small because one object can take over 1 MiB.
	pageSize = 50
	// readTimeout bounds each read, because the etcd client would otherwise wait until etcd is reachable again.
	readTimeout = time.Minute
)

const webhookGroup = "admissionregistration.k8s.io"

// OptionalResources returns the built-in resources that are served only together with custom resources.
func OptionalResources() []schema.GroupResource {
	return []schema.GroupResource{
		DefinitionResource().GroupResource(),
		{Group: webhookGroup, Resource: "mutatingwebhookconfigurations"},
		{Group: webhookGroup, Resource: "validatingwebhookconfigurations"},
	}
}

// prefix returns the common prefix of the keys of a resource's objects. An empty namespace selects all of them.
func (c *Catalog) prefix(resource schema.GroupResource, namespace string) string {
	if resource.Group == webhookGroup { // as in kube-apiserver, the keys of a built-in resource lack the group
		resource.Group = ""
	}
	return path.Join("/", c.Prefix, resource.Group, resource.Resource, namespace) + "/"
}

func (c *Catalog) get(ctx context.Context, key string, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	response, err := c.KV.Get(ctx, key, options...)
	if err != nil {
		return nil, fmt.Errorf("reading %s from etcd: %w", key, err)
	}
	return response, nil
}

// Stored returns the resource of every stored CRD, whether or not it is served. The receiver may be nil.
func (c *Catalog) Stored(ctx context.Context) ([]schema.GroupResource, error) {
	if c == nil {
		return nil, nil
	}
	prefix := c.prefix(DefinitionResource().GroupResource(), "")
	response, err := c.get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, err
	}
	var resources []schema.GroupResource
	for _, entry := range response.Kvs {
		if resource := schema.ParseGroupResource(strings.TrimPrefix(string(entry.Key), prefix)); !c.reserved(resource.Group) {
			resources = append(resources, resource)
		}
	}
	return resources, nil
}

// Count returns the number of stored objects of a resource in a namespace. It is zero for a cluster-scoped resource.
func (c *Catalog) Count(ctx context.Context, resource schema.GroupResource, namespace string) (int, error) {
	response, err := c.get(ctx, c.prefix(resource, namespace), clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return 0, err
	}
	return int(response.Count), nil
}

// Contains reports whether an object of that name is stored.
func (c *Catalog) Contains(ctx context.Context, resource schema.GroupResource, namespace, name string) (bool, error) {
	response, err := c.get(ctx, c.prefix(resource, namespace)+name, clientv3.WithCountOnly())
	return err == nil && response.Count > 0, err
}

// Dependents returns the stored objects of a resource that refer to an owner. An empty namespace selects all namespaces. The
// results have no resourceVersion.
func (c *Catalog) Dependents(ctx context.Context, resource schema.GroupResource, namespace string, owner types.UID) ([]*metav1.PartialObjectMetadata, error) {
	prefix := c.prefix(resource, namespace)
	var dependents []*metav1.PartialObjectMetadata
	for entry, err := range paging.Scan(prefix, func(from string) (*clientv3.GetResponse, error) {
		return c.get(ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix)), clientv3.WithLimit(pageSize))
	}) {
		if err != nil {
			return nil, err
		}
		object, err := c.decodeIfMentions(ctx, resource, entry.Key, entry.Value, owner)
		if err != nil {
			return nil, fmt.Errorf("decoding %q: %w", entry.Key, err)
		}
		isOwner := func(r metav1.OwnerReference) bool { return r.UID == owner }
		if object != nil && slices.ContainsFunc(object.OwnerReferences, isOwner) {
			dependents = append(dependents, object)
		}
	}
	return dependents, nil
}

// decodeIfMentions decodes a stored object. To save time, it returns nil if the UID does not occur anywhere in the object.
func (c *Catalog) decodeIfMentions(ctx context.Context, resource schema.GroupResource, key, data []byte, uid types.UID) (_ *metav1.PartialObjectMetadata, err error) {
	if transformers := c.Transformers(); transformers != nil {
		if data, _, err = transformers.TransformerForResource(resource).TransformFromStorage(ctx, data, value.DefaultContext(key)); err != nil {
			return nil, err
		}
	}
	if bytes.HasPrefix(data, []byte("k8s:enc:")) {
		return nil, errors.New("the object is encrypted, and --encryption-provider-config has no key for it")
	}
	if !bytes.Contains(data, []byte(uid)) {
		return nil, nil
	}
	if envelope, isProtobuf := bytes.CutPrefix(data, []byte("k8s\x00")); isProtobuf {
		var unknown runtime.Unknown
		if err := unknown.Unmarshal(envelope); err != nil {
			return nil, err
		}
		object := &metav1.PartialObjectMetadata{} // every kind has its metadata in the same field
		err := object.Unmarshal(unknown.Raw)
		return object, err
	}
	unmarshal := cbor.Unmarshal
	if bytes.HasPrefix(data, []byte("{")) {
		unmarshal = json.Unmarshal
	}
	var u unstructured.Unstructured
	if err := unmarshal(data, &u.Object); err != nil {
		return nil, err
	}
	return &metav1.PartialObjectMetadata{
		Namespace: u.GetNamespace(), Name: u.GetName(), UID: u.GetUID(),
		DeletionTimestamp: u.GetDeletionTimestamp(), Finalizers: u.GetFinalizers(), OwnerReferences: u.GetOwnerReferences()}, nil
}
