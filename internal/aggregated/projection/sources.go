// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"net/http"
	"path"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// sourceClient reads sources from their storage, and writes them through the API, so that writes are admitted and audited.
type sourceClient struct {
	resource schema.GroupVersionResource
	// store and prefix are set when the server opens the resource's storage.
	store     storage.Interface
	prefix    string
	client    rest.Interface
	metadata  metadata.Interface
	transport http.RoundTripper
}

func newSourceClient(loopback *rest.Config, gv schema.GroupVersion) (*sourceClient, error) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(gv, &appsv1.DaemonSet{})
	metav1.AddToGroupVersion(scheme, gv)
	config := rest.AddUserAgent(rest.CopyConfig(loopback), Name)
	config.APIPath, config.GroupVersion = "/apis", &gv
	config.ContentType = runtime.ContentTypeProtobuf
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	client, err := rest.RESTClientFor(config)
	if err != nil {
		return nil, err
	}
	metadataClient, err := metadata.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	transport, err := rest.TransportFor(loopback)
	if err != nil {
		return nil, err
	}
	return &sourceClient{resource: gv.WithResource(daemonSets), client: client, metadata: metadataClient, transport: transport}, nil
}

// attachStorage lets the client read the storage that the decorator opens for the sources.
func (c *sourceClient) attachStorage(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if args.Config.GroupResource == c.resource.GroupResource() {
			c.store, c.prefix = s, args.ResourcePrefix
		}
		return s
	})
}

func (c *sourceClient) qualifiedName(name string) string {
	return c.resource.GroupResource().String() + "/" + name
}

// get returns a source DaemonSet, or nil if it does not exist.
func (c *sourceClient) get(ctx context.Context, name cache.ObjectName) (*appsv1.DaemonSet, error) {
	source := &appsv1.DaemonSet{}
	err := c.store.Get(ctx, path.Join(c.prefix, name.Namespace, name.Name), storage.GetOptions{}, source)
	if storage.IsNotFound(err) {
		return nil, nil
	}
	return source, err
}

// update writes the desired object if it differs from *source, and stores the response in *source. It uses the /status
// subresource, which accepts metadata changes but never changes the spec.
func (c *sourceClient) update(ctx context.Context, source, desired *appsv1.DaemonSet) error {
	if apiequality.Semantic.DeepEqual(source, desired) {
		return nil
	}
	body := *desired
	body.ManagedFields = nil // a subresource ignores them
	var stored appsv1.DaemonSet
	err := c.client.Put().Namespace(source.Namespace).Resource(daemonSets).Name(source.Name).SubResource("status").
		Param("fieldManager", Name).Body(&body).Do(ctx).Into(&stored)
	if err == nil {
		*source = stored
	}
	return err
}

// release removes the finalizer and the record annotation from a source DaemonSet, so that its deletion can complete.
func (c *sourceClient) release(ctx context.Context, source *appsv1.DaemonSet) error {
	desired := source.DeepCopy()
	removeFinalizer(desired)
	delete(desired.Annotations, recordAnnotation)
	err := c.update(ctx, source, desired)
	// A policy or webhook that needs a missing namespace also causes NotFound. The source then still has its finalizer.
	if apierrors.IsNotFound(err) && !isAbout(err, "namespaces") {
		return nil
	}
	return err
}

func removeFinalizer(source *appsv1.DaemonSet) {
	source.Finalizers = otherFinalizers(source)
}
