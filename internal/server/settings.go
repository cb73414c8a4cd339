// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/delegatedauth"
	"github.com/pinnace-io/pinnace/internal/apiserver/unserved"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// Settings describe a server. They must be valid: package options checks what users set.
type Settings struct {
	// Exactly one of these selects the mode.
	Standalone *Standalone
	Aggregated *Aggregated

	// Available lists the API groups that the server can serve, in the order of discovery. Definitions has the OpenAPI schemas
	// of those that bring none.
	Available   []Group
	Definitions common.GetOpenAPIDefinitions

	// DataDir holds embedded etcd, and the certificates of standalone mode.
	DataDir    string
	QuotaBytes int64
	// TestEtcd is the zero value in production.
	TestEtcd testsettings.Etcd
	// StatePrefix starts the keys in external etcd that belong to this installation, but are no API objects.
	StatePrefix string

	// ServingNames are added to a generated serving certificate.
	ServingNames    []string
	EventTTL        time.Duration
	AllowPrivileged bool
	Clock           clock.PassiveClock
	// LoopbackHTTP2 makes the server's own watches share a connection.
	LoopbackHTTP2 bool
	// DisconnectAtShutdown closes all connections once the requests have drained, instead of waiting for their clients.
	DisconnectAtShutdown bool

	// OpenDependencies, if set, opens the values that a custom server passes to its storage. The server closes them after etcd.
	// With AwaitHandlers, it first waits for the request handlers that can still use them.
	OpenDependencies func(context.Context, dependency.Host) (*dependency.Set, error)
	AwaitHandlers    bool

	// The options of k8s.io/apiserver. If Etcd lists no servers, the server embeds one. Admission and Tracing may be nil.
	ServerRun      *genericoptions.ServerRunOptions
	SecureServing  *genericoptions.SecureServingOptions
	Etcd           *genericoptions.EtcdOptions
	Admission      *genericoptions.AdmissionOptions
	Audit          *genericoptions.AuditOptions
	FeatureOptions *genericoptions.FeatureOptions
	Tracing        *genericoptions.TracingOptions
}

// Embedded reports whether etcd runs in this process, in which case the server has no other replicas.
func (s *Settings) Embedded() bool { return len(s.Etcd.StorageConfig.Transport.ServerList) == 0 }

// EtcdPrefix starts the keys of all API objects.
func (s *Settings) EtcdPrefix() string { return s.Etcd.StorageConfig.Prefix }

// Standalone configures a server that has its own CA, users, RBAC and controllers.
type Standalone struct {
	// The server adds the CAs, the bootstrap tokens and its ID to Authentication, and RBAC to Authorization.
	Authentication  authn.Config
	Authorization   authz.Config
	ClientCert      genericoptions.ClientCertAuthenticationOptions
	RequestHeader   genericoptions.RequestHeaderAuthenticationOptions
	BootstrapTokens bool
	// RunsController reports whether the named controller is enabled.
	RunsController func(name string) bool
	// RefuseClusterEtcd keeps those controllers away from the objects of a cluster that uses the same etcd and prefix.
	RefuseClusterEtcd bool
	// Unserved, if set, explains to clients why the server lacks a kind of kube-apiserver. The server adds its groups.
	Unserved *unserved.Config
}

// Aggregated configures an extension API server.
type Aggregated struct {
	// Kubeconfig connects to the host. If it is empty, the server uses the service account of its pod.
	Kubeconfig string
	// GroupSuffix, if set, renames the groups.
	GroupSuffix string
	// Namespace has the Service through which the host reaches the server, and the Secret of its serving certificate.
	Namespace, Service, ServingSecret string
	// Delegation gets its client config from Kubeconfig.
	Delegation delegatedauth.Config
}

// Group is an API group that the server can serve.
type Group struct {
	registry.Group
	// Builtin is true if the storage is Pinnace's own, which is known not to change the objects that it reads.
	Builtin bool
	// ServedWith, if set, is an earlier group. Aggregated mode serves both or neither.
	ServedWith *schema.GroupVersion
	// ReplacesCRDs makes aggregated mode serve the group under its own name, although the host has CRDs for it.
	ReplacesCRDs bool
	// Essential lets requests pass the admission policies whose parameters the server may not read.
	Essential bool
}

// Stores reports whether a group needs etcd in aggregated mode. One that lists no resources is assumed to.
func Stores(group registry.Group) bool {
	return !group.StandaloneOnly && (len(group.Resources) == 0 || slices.ContainsFunc(group.Resources, resource.Resource.Stored))
}
