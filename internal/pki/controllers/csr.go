// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controllers assembles the controllers that issue certificates: the CSR approver, signer and cleaner, the CA
// controller and the pod certificate signer. It also loads and reloads the signer configuration that they share.
package controllers

import (
	"context"
	"errors"
	"fmt"
	"sync"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/etcd/intern"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
)

func csrControllerNames() []string {
	return []string{approver.Name, signer.Name, cleaner.Name}
}

// Controllers is the set of enabled controllers. They share a CSR informer, the signers and a leader election.
type Controllers struct {
	signers  *signerLoader
	informer cache.SharedIndexInformer
	// ownsInformer is true if Controllers must start the informer itself, because it does not come from an informer factory.
	ownsInformer bool
	// approves is true if the approving controller is enabled.
	approves bool
	events   corev1client.EventsGetter
	// controllers holds one function per controller. Each function creates and runs its controller, once per leadership term.
	controllers []func(context.Context, record.EventBroadcaster)
}

type csrConfig struct {
	signers  *signerLoader
	informer cache.SharedIndexInformer
	// groupVersion is the API group and version in which CSRs are served.
	groupVersion schema.GroupVersion
	csrClient    func(controller string) (rest.Interface, error)
	// core connects to the server that stores Events and answers SubjectAccessReviews.
	core *rest.Config
	// authorizer, if set, is called directly instead of sending SubjectAccessReviews to the server.
	authorizer func() authorizer.Authorizer
	enabled    func(controller string) bool
}

// clientConfigFor gives each controller its own user agent, which identifies it in the audit log.
func clientConfigFor(base *rest.Config, name string) *rest.Config {
	return rest.AddUserAgent(rest.CopyConfig(base), name)
}

func (c csrConfig) reviews(controller string) (authorizationclient.SubjectAccessReviewInterface, error) {
	if c.authorizer != nil {
		return localReviews{c.authorizer}, nil
	}
	core := clientConfigFor(c.core, controller)
	core.QPS = -1 // disable client-side throttling, because the controllers have their own rate limits
	client, err := authorizationclient.NewForConfig(core)
	if err != nil {
		return nil, err
	}
	return client.SubjectAccessReviews(), nil
}

func newCSRControllers(ctx context.Context, config csrConfig) (_ *Controllers, err error) {
	c := &Controllers{informer: config.informer, signers: config.signers, approves: config.enabled(approver.Name)}
	if err := c.informer.SetTransform(new(intern.Pool).Transform(csr.Summarize(c.signers.current.Load))); err != nil {
		return nil, err
	}
	if err := c.signers.load(ctx); err != nil {
		if c.signers.file == "" || errors.Is(err, binding.ErrKeyLost) {
			return nil, err
		}
		return nil, fmt.Errorf("--signers-config: %w", err)
	}
	if c.events, err = corev1client.NewForConfig(config.core); err != nil {
		return nil, err
	}
	for _, name := range csrControllerNames() {
		if !config.enabled(name) {
			continue
		}
		if err := c.add(name, config); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (c *Controllers) add(name string, config csrConfig) error {
	csrClient, err := config.csrClient(name)
	if err != nil {
		return err
	}
	reviews, err := config.reviews(name)
	if err != nil {
		return err
	}
	// Register CSRs under the API group in which they are served, so that Events refer to that group.
	eventScheme := runtime.NewScheme()
	eventScheme.AddKnownTypes(config.groupVersion, &certificatesv1.CertificateSigningRequest{})
	changed := c.signers.subscribe()
	c.controllers = append(c.controllers, func(ctx context.Context, events record.EventBroadcaster) {
		shared := csr.Config{
			Requests: certificatesclient.New(csrClient).CertificateSigningRequests(),
			Informer: c.informer,
			Signers:  c.signers.current.Load,
			Changed:  changed,
			Metrics:  csr.GlobalMetrics(),
			Events:   csr.NewEvents(events.NewRecorder(eventScheme, corev1.EventSource{Component: name})),
		}
		switch name {
		case approver.Name:
			approver.New(approver.Config{Config: shared, Reviews: reviews, Group: config.groupVersion.Group}).Run(ctx)
		case signer.Name:
			signer.New(shared).Run(ctx)
		case cleaner.Name:
			cleaner.New(cleaner.Config{Config: shared}).Run(ctx)
		}
	})
	return nil
}

// Run reloads the signers and exports their metrics on this replica until ctx is done. It also calls the elect function. That
// function must call Lead whenever this replica becomes the leader, and must return when its context is done.
func (c *Controllers) Run(ctx context.Context, elect func(context.Context)) {
	defer csr.GlobalMetrics().SetSource(c.informer, c.signers.current.Load)()
	var wg sync.WaitGroup
	defer wg.Wait()
	if c.ownsInformer {
		wg.Go(func() { c.informer.RunWithContext(ctx) })
	}
	wg.Go(func() { c.signers.Run(ctx) })
	elect(ctx)
}

// Lead runs the controllers for one leadership term, until ctx is done.
func (c *Controllers) Lead(ctx context.Context) {
	// The broadcaster outlives ctx, because controllers record Events until they return.
	events := record.NewBroadcaster(record.WithContext(context.WithoutCancel(ctx)))
	defer events.Shutdown()
	events.StartRecordingToSink(csr.Sink(ctx, &corev1client.EventSinkImpl{Interface: c.events.Events("")}))
	var wg sync.WaitGroup
	for _, run := range c.controllers {
		wg.Go(func() { run(ctx, events) })
	}
	wg.Wait()
}
