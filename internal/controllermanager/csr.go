// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllermanager

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"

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

func newCSRControllers(ctx context.Context, config Config) (_ *csrControllers, err error) {
	c := &csrControllers{informer: config.Informers.Certificates().V1().CertificateSigningRequests().Informer()}
	if err := c.informer.SetTransform(certificaterequests.WithoutManagers); err != nil {
		return nil, err
	}
	if c.signers, err = newSignerLoader(ctx, config.SignersFile, config.Signing); err != nil {
		return nil, err
	}
	if c.events, err = corev1client.NewForConfig(config.ClientConfig); err != nil {
		return nil, err
	}
	for _, name := range csrControllerNames() {
		if !config.Enabled(name) {
			continue
		}
		if err := c.add(name, clientConfigFor(config.ClientConfig, name)); err != nil {
			return nil, err
		}
	}
	if config.LeaderElection != nil {
		if c.candidate, err = newCandidate(*config.LeaderElection, c.lead); err != nil {
			return nil, err
		}
		c.leaseReleased = make(chan struct{})
	}
	return c, nil
}

func (c *csrControllers) add(name string, clientConfig *rest.Config) error {
	clientConfig.QPS = -1 // the controllers have their own rate limits
	client, err := kubernetes.NewForConfig(clientConfig)
	if err != nil {
		return err
	}
	changed := c.signers.subscribe()
	c.controllers = append(c.controllers, func(ctx context.Context, events record.EventBroadcaster) {
		recorder := events.NewRecorder(clientscheme.Scheme, corev1.EventSource{Component: name})
		config := certificaterequests.Config{
			Requests: client.CertificatesV1().CertificateSigningRequests(),
			Informer: c.informer,
			Signers:  c.signers.current.Load,
			Changed:  changed,
			Metrics:  certificaterequests.Shown(),
			Events:   certificaterequests.NewEvents(recorder),
		}
		newCSRController(name, config, client).Run(ctx)
	})
	return nil
}

func newCSRController(name string, config certificaterequests.Config, client kubernetes.Interface) interface{ Run(ctx context.Context) } {
	switch name {
	case certificateapproval.Name:
		return certificateapproval.New(certificateapproval.Config{Config: config, Reviews: client.AuthorizationV1().SubjectAccessReviews()})
	case certificatesigning.Name:
		return certificatesigning.New(config)
	default:
		return certificatecleaning.New(certificatecleaning.Config{Config: config})
	}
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
