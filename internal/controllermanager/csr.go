// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllermanager

import (
	"context"
	"fmt"
	"sync"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/etcd/intern"
	"github.com/pinnace-io/pinnace/internal/renamedclient"
	apissigners "github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificateapproval"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificatecleaning"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificatesigning"
)

func csrControllerNames() []string {
	return []string{certificateapproval.Name, certificatesigning.Name, certificatecleaning.Name}
}

// csrControllers approve, sign and clean up CSRs. They share an informer, the signers and a leader election.
type csrControllers struct {
	signers  *signerLoader
	informer cache.SharedIndexInformer
	events   corev1client.EventsGetter
	// controllers create and run one controller each. They are called once per leadership term.
	controllers []func(context.Context, record.EventBroadcaster)

	// candidate and leaseReleased are nil without leader election.
	candidate     *candidate
	leaseReleased chan struct{}
}

// csrConfig is what the CSR controllers need in either mode.
type csrConfig struct {
	signers  *signerLoader
	informer cache.SharedIndexInformer
	// groupVersion is the name under which CSRs are served.
	groupVersion schema.GroupVersion
	// csrClient returns a REST client for groupVersion.
	csrClient func(controller string) (rest.Interface, error)
	// core connects to the server that stores Events and answers SubjectAccessReviews.
	core *rest.Config
	// authorizer, if set, answers SubjectAccessReviews in place of core.
	authorizer func() authorizer.Authorizer
	enabled    func(controller string) bool
	election   *LeaderElectionConfig
}

func (c Config) csrConfig() csrConfig {
	native := certificatesv1.SchemeGroupVersion
	return csrConfig{
		signers: &signerLoader{
			file: c.SignersFile, options: c.Signing, validateMode: validateStandalone, store: c.CAs, pollPeriod: caPollPeriod, catalog: c.Authorities.Catalog,
		},
		informer:     c.Informers.Certificates().V1().CertificateSigningRequests().Informer(),
		groupVersion: native,
		csrClient: func(controller string) (rest.Interface, error) {
			return renamedclient.New(clientConfigFor(c.ClientConfig, controller), clientscheme.Codecs, native, native)
		},
		core: c.ClientConfig, authorizer: c.Authorizer, enabled: c.Enabled, election: c.LeaderElection,
	}
}

func (c csrConfig) reviews(controller string) (authorizationclient.SubjectAccessReviewInterface, error) {
	if c.authorizer != nil {
		return localReviews{c.authorizer}, nil
	}
	core := clientConfigFor(c.core, controller)
	core.QPS = -1 // the controllers have their own rate limits
	client, err := authorizationclient.NewForConfig(core)
	if err != nil {
		return nil, err
	}
	return client.SubjectAccessReviews(), nil
}

func validateStandalone(config *apissigners.Configuration) field.ErrorList {
	if len(config.PodSigners) > 0 {
		return field.ErrorList{field.Forbidden(field.NewPath("podSigners"), `a standalone server has no pods; use "pinnace aggregated"`)}
	}
	return nil
}

func newCSRControllers(ctx context.Context, config csrConfig) (_ *csrControllers, err error) {
	c := &csrControllers{informer: config.informer, signers: config.signers}
	if err := c.informer.SetTransform(new(intern.Pool).Transform(certificaterequests.WithoutManagers)); err != nil {
		return nil, err
	}
	if err := c.signers.load(ctx); err != nil {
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
	if config.election != nil {
		if c.candidate, err = newCandidate(*config.election, c.lead); err != nil {
			return nil, err
		}
		c.leaseReleased = make(chan struct{})
	}
	return c, nil
}

func (c *csrControllers) add(name string, config csrConfig) error {
	csrClient, err := config.csrClient(name)
	if err != nil {
		return err
	}
	reviews, err := config.reviews(name)
	if err != nil {
		return err
	}
	// Events must refer to the served group.
	eventScheme := runtime.NewScheme()
	eventScheme.AddKnownTypes(config.groupVersion, &certificatesv1.CertificateSigningRequest{})
	changed := c.signers.subscribe()
	c.controllers = append(c.controllers, func(ctx context.Context, events record.EventBroadcaster) {
		shared := certificaterequests.Config{
			Requests: certificatesclient.New(csrClient).CertificateSigningRequests(),
			Informer: c.informer,
			Signers:  c.signers.current.Load,
			Changed:  changed,
			Metrics:  certificaterequests.Shown(),
			Events:   certificaterequests.NewEvents(events.NewRecorder(eventScheme, corev1.EventSource{Component: name})),
		}
		switch name {
		case certificateapproval.Name:
			certificateapproval.New(certificateapproval.Config{Config: shared, Reviews: reviews, Group: config.groupVersion.Group}).Run(ctx)
		case certificatesigning.Name:
			certificatesigning.New(shared).Run(ctx)
		case certificatecleaning.Name:
			certificatecleaning.New(certificatecleaning.Config{Config: shared}).Run(ctx)
		}
	})
	return nil
}

// Run runs the controllers whenever this replica is the leader, until ctx is done.
func (c *csrControllers) Run(ctx context.Context) {
	defer certificaterequests.Shown().Show(c.informer, c.signers.current.Load)()
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { c.signers.Run(ctx) })
	if c.candidate == nil {
		c.lead(ctx)
		return
	}
	defer close(c.leaseReleased)
	c.candidate.Run(ctx)
}

// lead runs the controllers for one leadership term.
func (c *csrControllers) lead(ctx context.Context) {
	// The broadcaster outlives ctx, because controllers record Events until they return.
	events := record.NewBroadcaster(record.WithContext(context.WithoutCancel(ctx)))
	defer events.Shutdown()
	events.StartRecordingToSink(certificaterequests.Sink(ctx, &corev1client.EventSinkImpl{Interface: c.events.Events("")}))
	var wg sync.WaitGroup
	for _, run := range c.controllers {
		wg.Go(func() { run(ctx, events) })
	}
	wg.Wait()
}
