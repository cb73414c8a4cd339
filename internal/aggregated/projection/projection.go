// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package projection runs the DaemonSets of a renamed API group. For each such DaemonSet, the source, it maintains a
// native DaemonSet of the same name, the copy. See docs/adr/0019-daemonset-projection.md.
//
// A write passes through three steps:
//
//  1. admission.go requires the user's permission for the same write to the copy.
//  2. storage.go stores a signed record (record.go) with the source.
//  3. sync.go writes the copy, but only if the record verifies.
package projection

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
)

// Name is the name of the signing key's Secret, the field manager and the Event source.
const Name = "pinnace-projection"

const (
	prefix = "projection.pinnace.dev/"

	// The finalizer and annotations on a source DaemonSet.
	finalizer        = prefix + "native-daemonset"
	recordAnnotation = prefix + "record"
	adoptAnnotation  = prefix + "adopt"

	// The label and annotations on the native copy of a DaemonSet.
	sourceUIDLabel             = prefix + "source-uid"
	sourceAnnotation           = prefix + "source"
	sourceGenerationAnnotation = prefix + "source-generation"
	revisionAnnotation         = prefix + "revision"

	daemonSets = "daemonsets"

	// syncTimeout is the time limit that prevents an unresponsive API server from blocking a worker or startup.
	syncTimeout = time.Minute
	hostQPS     = 50
	hostBurst   = 100
)

// Config configures a Projector.
type Config struct {
	// GroupVersion is the renamed apps/v1.
	GroupVersion schema.GroupVersion
	// Namespaces are those in which DaemonSets are projected.
	Namespaces []string
	// Loopback connects to this server, and Host to the cluster's kube-apiserver.
	Loopback, Host *rest.Config
	// KeyNamespace holds the Secret with the signing key.
	KeyNamespace string
}

// Projector implements projection. Every replica calls Install, and the leader calls Run.
type Projector struct {
	namespaces   sets.Set[string]
	key          signingKey
	sources      *sourceClient
	host         kubernetes.Interface
	hostMetadata metadata.Interface
}

// New creates a Projector. It loads the signing key, or generates it.
func New(ctx context.Context, c Config) (_ *Projector, err error) {
	p := &Projector{namespaces: sets.New(c.Namespaces...)}
	if p.sources, err = newSourceClient(c.Loopback, c.GroupVersion); err != nil {
		return nil, err
	}
	host := rest.AddUserAgent(rest.CopyConfig(c.Host), Name)
	host.ContentType = runtime.ContentTypeJSON // strict field validation does not apply to protobuf
	host.QPS, host.Burst = hostQPS, hostBurst
	if p.host, err = kubernetes.NewForConfig(host); err != nil {
		return nil, err
	}
	if p.hostMetadata, err = metadata.NewForConfig(host); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if p.key, err = loadKey(ctx, p.host.CoreV1(), c.KeyNamespace); err != nil {
		return nil, err
	}
	return p, nil
}

// Install adds the permission check and the signing of records to a server whose admission and storage are
// configured. The check is not a named admission plugin, so no flag can leave signing on without it.
func (p *Projector) Install(config *genericapiserver.Config) {
	check := permissionCheck{Projector: p, authorizer: config.Authorization.Authorizer}
	config.AdmissionControl = admission.NewChainHandler(check, config.AdmissionControl)
	config.RESTOptionsGetter = signingOptionsGetter{RESTOptionsGetter: config.RESTOptionsGetter, projector: p}
}
