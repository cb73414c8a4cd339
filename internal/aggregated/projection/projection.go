// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package projection runs the DaemonSets of a renamed API group. For each such DaemonSet, the source, it maintains a
// native DaemonSet of the same name, the copy. See docs/adr/0019-daemonset-projection.md.
//
// A write passes through five steps:
//
//  1. admission.go requires the user's permission for the same write to the copy.
//  2. mutation.go passes the user's request to the cluster's mutating rules for apps/v1.
//  3. validation.go tries the write of the copy as a dry run, and passes the user's request to the validating rules.
//  4. storage.go stores a signed record (record.go) with the source.
//  5. sync.go writes the copy, but only if the record verifies. It follows the same plan (plan.go) as the dry run.
//
// The response to a deletion waits for the last step (completion.go), and monitor.go reports a change that does not reach it.
package projection

import (
	"context"
	"net/http"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/endpoints/responsewriter"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/kubernetes"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/daemonsetcopy"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/server"
)

// Name is used as the name of the Secret with the signing key, as the field manager, and as the source of Events.
const Name = daemonsetcopy.FieldManager

const (
	prefix = "projection.pinnace.dev/"

	// The finalizer and annotations on a source DaemonSet.
	finalizer        = prefix + "native-daemonset"
	recordAnnotation = privileged.RecordAnnotation
	adoptAnnotation  = prefix + "adopt"

	// The label and annotations on the native copy of a DaemonSet.
	sourceUIDLabel             = daemonsetcopy.SourceUIDLabel
	sourceAnnotation           = daemonsetcopy.SourceAnnotation
	sourceGenerationAnnotation = prefix + "source-generation"
	revisionAnnotation         = prefix + "revision"
	copiedKeysAnnotation       = prefix + "copied-keys"

	daemonSets = "daemonsets"

	// syncTimeout limits each sync and the loading of the signing key, so that an unresponsive API server cannot block them.
	syncTimeout = time.Minute
	// A new leader reads every copy, and a changed source waits behind those reads.
	hostQPS   = 200
	hostBurst = 400
)

// Projector maintains a native copy of each source DaemonSet.
type Projector struct {
	namespaces       namespaceList
	key              signingKey
	sources          *sourceClient
	host             kubernetes.Interface
	cachedNamespaces corev1listers.NamespaceLister
	// requestHost has no rate limit, which would use up a request's deadline. It passes the host's warnings to that request.
	requestHost kubernetes.Interface
	// dryRun is set in the Projector of a clusterAdmission.
	dryRun                []string
	keepRecommendedLabels bool
	authorizer            authorizer.UnconditionalAuthorizer
}

func newProjector(c Config, core *server.Core, served schema.GroupVersion) (_ *Projector, err error) {
	p := &Projector{namespaces: c.Namespaces, keepRecommendedLabels: c.RecommendedLabels}
	p.cachedNamespaces = core.Informers.Core().V1().Namespaces().Lister()
	p.authorizer = authorizer.AuthorizerFunc(func(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		return core.Generic.Authorization.Authorizer.Authorize(ctx, a)
	})
	if p.sources, err = newSourceClient(core.ClientConfig(), served); err != nil {
		return nil, err
	}
	host := rest.AddUserAgent(rest.CopyConfig(core.HostConfig), Name)
	host.ContentType = runtime.ContentTypeJSON // strict field validation does not apply to protobuf
	host.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	host.DisableCompression = true // the host would compress each event of a watch
	host.QPS, host.Burst = hostQPS, hostBurst
	if p.host, err = kubernetes.NewForConfig(host); err != nil {
		return nil, err
	}
	host.QPS = -1 // the requests in flight bound the rate
	host.WarningHandlerWithContext = warningForwarder{}
	if p.requestHost, err = kubernetes.NewForConfig(host); err != nil {
		return nil, err
	}
	return p, nil
}

// withHostDecision leaves the validation of the pod template to the host, in the namespaces in which it
// validates a copy. It also gives those requests their state, and delays their responses until the controller has completed them.
func (p *Projector) withHostDecision(next http.Handler, config *genericapiserver.Config) http.Handler {
	shutdown := config.ShutdownInitiatedNotify()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		namespace, found := p.writtenNamespace(r)
		if !found || !p.namespaces.has(namespace) {
			next.ServeHTTP(w, r)
			return
		}
		ctx, state := withRequestState(requestctx.With(r.Context(), requestctx.HostGates{}))
		r = r.WithContext(ctx)
		state.fromGarbageCollector = isGarbageCollector(r)
		next.ServeHTTP(responsewriter.WrapForHTTP1Or2(&delayedResponse{
			ResponseWriter: w,
			wait:           func() error { return state.awaitCompletion(ctx, shutdown, config.ShutdownDelayDuration) },
			fail: func(err error) {
				responsewriters.ErrorNegotiated(err, config.Serializer, p.sources.resource.GroupVersion(), w, r)
			},
		}), r)
	})
}

// writtenNamespace returns the namespace in which a request writes or deletes sources. found is false for any other request.
func (p *Projector) writtenNamespace(r *http.Request) (namespace string, found bool) {
	info, found := request.RequestInfoFrom(r.Context())
	if !found || r.Method == http.MethodGet || info.APIGroup != p.sources.resource.Group || info.Resource != daemonSets {
		return "", false
	}
	return info.Namespace, true
}
