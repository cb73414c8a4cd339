// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/dynamic"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// resyncPeriod is the interval between reconciliations when no watch event arrives. retryPeriod replaces it after an error.
	resyncPeriod = time.Minute
	retryPeriod  = 5 * time.Second
	// registrationPeriod is how long a missing APIService is no error. Helm and tests create it after they start the server.
	registrationPeriod = 15 * time.Second

	// reconcileTimeout limits one reconciliation. startTimeout limits how long New waits for kube-apiserver.
	reconcileTimeout = 30 * time.Second
	startTimeout     = time.Minute

	maxConflictRetries = 10

	fieldManager = "pinnace"
)

// errConflict means that the Secret or an APIService has changed since it was read.
var errConflict = errors.New("modified concurrently")

// Config configures a Controller.
type Config struct {
	// Secrets and Dynamic are clients of kube-apiserver. Required.
	Secrets corev1client.SecretsGetter
	Dynamic dynamic.Interface

	// Namespace and Name identify the Secret. Required.
	Namespace, Name string

	// ServingNames are the certificate's DNS names and IP addresses. kube-apiserver expects <service>.<namespace>.svc.
	// Required.
	ServingNames []string

	// Service is the name of the Service in Namespace through which kube-apiserver reaches this server. Required.
	Service string

	// APIServices lists the APIServices in which to set the caBundle. An APIService is skipped unless it refers to Service. If an
	// APIService does not exist yet, its caBundle is set once it is created.
	APIServices []string

	// Clock is used for certificate validity and for the resync timer. It defaults to the real clock.
	Clock clock.Clock
}

func (c Config) validate() error {
	var errs []error
	for field, missing := range map[string]bool{
		"Secrets": c.Secrets == nil, "Dynamic": c.Dynamic == nil, "Namespace": c.Namespace == "", "Name": c.Name == "", "ServingNames": len(c.ServingNames) == 0,
		"Service": c.Service == "",
	} {
		if missing {
			errs = append(errs, fmt.Errorf("%s: required", field))
		}
	}
	return errors.Join(errs...)
}

// Controller rotates the serving certificate and provides it to k8s.io/apiserver.
type Controller struct {
	config  Config
	secrets corev1client.SecretInterface
	expiry  servercerts.ExpiryGauge

	// state is the last known content of the Secret. lastErrors holds the last logged error for each object. These fields need no
	// lock, because only New and Run use them, and never concurrently.
	state      State
	lastErrors map[string]lasterror.Tracker
	// unregistered is true while an APIService is missing during the registrationPeriod, which begins at created.
	unregistered bool
	created      time.Time

	// lock guards the fields below, which k8s.io/apiserver reads concurrently.
	lock      sync.Mutex
	cert, key []byte
	listeners []dynamiccertificates.Listener
}

// New returns as soon as there is an unexpired certificate to serve, even if its renewal is due and failing. It retries
// for up to a minute while kube-apiserver is unavailable, and fails immediately on a permanent error, such as a missing
// permission. Call Run to keep the certificate up to date.
func New(ctx context.Context, config Config) (*Controller, error) {
	c, err := newController(config, servercerts.RegisteredExpiryGauge())
	if err != nil {
		return nil, err
	}
	if err := c.start(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

func newController(config Config, gauge servercerts.ExpiryGauge) (*Controller, error) {
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("serving certificate: %w", err)
	}
	if config.Clock == nil {
		config.Clock = clock.RealClock{}
	}
	return &Controller{
		config: config, secrets: config.Secrets.Secrets(config.Namespace), expiry: gauge, lastErrors: map[string]lasterror.Tracker{}, created: config.Clock.Now(),
	}, nil
}

func (c *Controller) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("timed out after %s", startTimeout))
	defer cancel()
	var err error
	for {
		// If ctx interrupted this attempt, keep the previous error, which has the real cause.
		if result := c.reconcile(ctx); err == nil || !interrupted(ctx, result) {
			err = result
		}
		certificate := c.state.Serving.Certificate
		usable := certificate != nil && c.config.Clock.Now().Before(certificate.NotAfter)
		if !usable && isPermanent(err) {
			return err
		}
		c.report(ctx, c.Name(), err)
		if usable {
			return nil
		}
		if !sleep.For(ctx, time.Second) {
			return fmt.Errorf("%w, %w", err, context.Cause(ctx))
		}
	}
}

func interrupted(ctx context.Context, err error) bool {
	deadline, _ := ctx.Deadline()
	return err != nil && (ctx.Err() != nil || !time.Now().Before(deadline))
}

// isPermanent reports whether retrying cannot fix err. An unavailable or overloaded kube-apiserver, and conflicts, are
// temporary.
func isPermanent(err error) bool {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		code := status.Status().Code
		return code < http.StatusInternalServerError && code != http.StatusTooManyRequests && !errors.Is(err, errConflict)
	}
	var unreachable *url.Error
	return !errors.As(err, &unreachable) && !errors.Is(err, context.DeadlineExceeded)
}

// Run reconciles every minute, and whenever the Secret or an APIService changes, until ctx is done. If a reconciliation fails,
// Run logs the error once and the server keeps its current certificate.
func (c *Controller) Run(ctx context.Context) {
	changed := make(chan struct{}, 1)
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() {
		objectWatch{name: c.config.Name, open: c.secrets.Watch, notifyOnDelete: true}.run(ctx, changed)
	})
	for _, name := range c.config.APIServices {
		watching.Go(func() { objectWatch{name: name, open: c.apiServices().Watch}.run(ctx, changed) })
	}
	for {
		wait := resyncPeriod
		if len(c.lastErrors) > 0 || c.unregistered {
			wait = retryPeriod
		}
		timer := c.config.Clock.NewTimer(wait)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-changed:
			timer.Stop()
		case <-timer.C():
		}
		c.report(ctx, c.Name(), c.reconcile(ctx))
	}
}

// report logs an object's error unless it is the same as the previous one. It also logs when the error clears.
func (c *Controller) report(ctx context.Context, about string, err error) {
	logger := klog.FromContext(ctx)
	switch last, failed := c.lastErrors[about]; {
	case err == nil && failed:
		delete(c.lastErrors, about)
		logger.Info("Serving certificate reconciliation recovered", "about", about)
	case err != nil && ctx.Err() == nil && last.Changed(err):
		c.lastErrors[about] = last
		logger.Error(err, "Failed to reconcile the serving certificate; retrying", "about", about)
	}
}

func (c *Controller) reconcile(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()
	var err error
	for range maxConflictRetries {
		// Read the APIServices before the Secret. If another replica updates an APIService between the two reads, this replica's
		// patch fails with a conflict instead of restoring an outdated caBundle.
		services := c.getAPIServices(ctx)
		if err = c.reconcileSecret(ctx, services); err == nil {
			err = c.publish(ctx, services)
		}
		if !errors.Is(err, errConflict) {
			return err
		}
	}
	return err
}

func (c *Controller) reconcileSecret(ctx context.Context, services []apiregistrationv1.APIService) error {
	secret, err := c.secrets.Get(ctx, c.config.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		secret, err = c.create(ctx)
	}
	if err != nil {
		return fmt.Errorf("the Secret %s cannot be read or created: %w", c.Name(), err)
	}
	state, err := Load(secret.Data)
	if err != nil {
		return fmt.Errorf("the Secret %s: %w", c.Name(), err)
	}
	lost := state.CA.Certificate == nil
	if lost {
		state = c.state
	} else {
		// Serve the stored certificate now, because it may remain valid even if writing its replacement fails.
		c.adoptState(state)
	}
	state, changes, err := state.Next(Inputs{Now: c.config.Clock.Now(), Names: c.config.ServingNames, Trusted: bundles(services), Lost: lost})
	if err != nil {
		return fmt.Errorf("the Secret %s: %w", c.Name(), err)
	}
	if len(changes) > 0 {
		if err := c.write(ctx, secret, state); err != nil {
			return fmt.Errorf("writing the Secret %s: %w", c.Name(), err)
		}
		logger := klog.FromContext(ctx)
		logger.Info("Updated the serving certificate Secret", "secret", c.Name(), "changes", changes)
		if slices.Contains(changes, CAExpired) {
			logger.Error(nil, "Replaced an expired serving CA; kube-apiserver could not verify any replica while it was expired", "secret", c.Name())
		}
	}
	c.adoptState(state)
	return nil
}

// create creates an empty Secret, which any replica may then fill. It uses server-side apply, because RBAC can restrict an apply
// request to one resource name, which is not possible for a POST.
func (c *Controller) create(ctx context.Context) (*corev1.Secret, error) {
	// A Secret of type kubernetes.io/tls must have both keys.
	empty := map[string][]byte{corev1.TLSCertKey: {}, corev1.TLSPrivateKeyKey: {}}
	secret, err := c.secrets.Apply(ctx, applycorev1.Secret(c.config.Name, c.config.Namespace).WithType(corev1.SecretTypeTLS).WithData(empty),
		metav1.ApplyOptions{FieldManager: fieldManager})
	if apierrors.IsConflict(err) {
		return nil, fmt.Errorf("%w: %w", errConflict, err)
	}
	return secret, err
}

func (c *Controller) write(ctx context.Context, secret *corev1.Secret, state State) error {
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	state.Store(secret.Data)
	_, err := c.secrets.Update(ctx, secret, metav1.UpdateOptions{FieldManager: fieldManager})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return fmt.Errorf("%w: %w", errConflict, err)
	}
	return err
}
