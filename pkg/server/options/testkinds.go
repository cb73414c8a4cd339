// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"time"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
)

// TestKinds adds kube-apiserver's other kinds, such as Pods and Deployments, to a test server. The only implementation
// is Kinds in package envtest/allkinds.
type TestKinds interface {
	// NewOptions is for use by this package.
	NewOptions() testkinds.Options
}

// ServeTestKinds adds the kinds, with their flags and admission plugins, and sets CustomResources. Call it at most once,
// after Extend and before AddFlags or Parse. It does nothing if kinds is nil.
func (o *Options) ServeTestKinds(kinds TestKinds) {
	if kinds == nil {
		return
	}
	o.testKinds = kinds.NewOptions()
	o.Test.IgnoreLosses = true
	if o.Cluster == nil {
		o.CustomResources = true
		// The server's own clients have over a hundred watches, which would otherwise each make a TLS handshake.
		o.LoopbackHTTP2 = true
		o.SecureServing.HTTP2MaxStreamsPerConnection = 1000
		// Watches end gradually so that their clients do not overload other replicas, of which a test server has none.
		o.ServerRun.ShutdownWatchTerminationGracePeriod = 20 * time.Millisecond
		o.Authentication.APIAudiences = nil // as in kube-apiserver, the default is --service-account-issuer
		// Extension API servers learn these headers from a ConfigMap, in which kube-apiserver has none by default.
		o.Authentication.RequestHeader.UIDHeaders = nil
		standalone.EnableWebhooks(o.Admission)
		o.testKinds.AddAdmissionPlugins(o.Admission)
	}
}

// TestKinds returns the settings that ServeTestKinds has added, or nil. It is for use by package server.
func (o *Options) TestKinds() testkinds.Options { return o.testKinds }

func (o *Options) validateTestKinds() []error {
	switch {
	case o.testKinds == nil:
		return nil
	case !o.CustomResources, o.extension.OmitBuiltinAPIs:
		return []error{errors.New("serving all kinds requires standalone mode, --enable-custom-resources and the built-in APIs")}
	}
	errs := o.testKinds.Validate()
	if aggregated := o.testKinds.Aggregated(); aggregated != nil {
		errs = append(errs, kubegroups.ValidateSuffix(aggregated.GroupSuffix)...)
		errs = append(errs, validateProjectedNamespaces(aggregated.DaemonSetNamespaces, true)...)
	}
	return errs
}

// SetHostWebhooks makes an aggregated test server call webhooks as its host does. It is for use by the test launcher.
func (o *Options) SetHostWebhooks(host *core.Webhooks) { o.hostWebhooks = host }

// HostWebhooks returns the argument of SetHostWebhooks, or nil.
func (o *Options) HostWebhooks() *core.Webhooks { return o.hostWebhooks }
