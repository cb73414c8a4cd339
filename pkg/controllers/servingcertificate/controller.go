// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package servingcertificate manages the serving certificate in aggregated mode. It stores the certificate in a Secret
// shared by the replicas, reloads it without a restart, and injects its CA into the caBundle of the APIServices.
// Package rotation decides when certificates are rotated.
//
// # Permissions
//
//   - get, create, update, patch and watch on the Secret
//   - get, patch and watch on the APIServices
//
// All can be restricted with resourceNames. Without watch, changes are detected by polling every minute.
package servingcertificate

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
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/pki/expiry"
	"github.com/pinnace-io/pinnace/pkg/pki/rotation"
)

const (
	// period is how often a replica looks at the Secret and the APIServices even if nobody has changed them, retryPeriod how often
	// while something is wrong with them.
	period      = time.Minute
	retryPeriod = 5 * time.Second

	// roundTimeout ends a look at a kube-apiserver that doesn't answer, startTimeout the wait for one.
	roundTimeout = 30 * time.Second
	startTimeout = time.Minute

	// attempts are how often a round begins anew at once because another replica was faster.
	attempts = 10

	// manager owns the fields that are written.
	manager = "pinnace"
)

// errOvertaken means that something has changed since it was read.
var errOvertaken = errors.New("modified concurrently")

// Config says what is kept.
type Config struct {
	// Secrets and Dynamic are clients of kube-apiserver. Required.
	Secrets corev1client.SecretsGetter
	Dynamic dynamic.Interface

	// Namespace and Name are those of the Secret. Required.
	Namespace, Name string

	// ServingNames are the DNS names and IP addresses that the certificate is for. kube-apiserver asks for <service>.<namespace>.svc. Required.
	ServingNames []string

	// Service is the name of the one, in Namespace, by which kube-apiserver comes here. Required.
	Service string

	// APIServices are the names of those whose caBundle is written, as long as they lead to Service. One that doesn't exist gets it
	// when it does.
	APIServices []string
	// Optional names those of APIServices that an installation's RBAC rules may not cover yet. One that the server may not
	// read counts as absent, so it does not hold up a rotation.
	Optional []string

	// Clock tells the time of certificates, and when to look again. Default: the real one.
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

// Controller keeps the certificate and provides it to the library.
type Controller struct {
	config  Config
	secrets corev1client.SecretInterface
	expiry  expiry.Gauge

	// state is what was last seen in the Secret, and told what is wrong at the moment, by what it is wrong with. New uses them,
	// then Run.
	state rotation.State
	told  map[string]string

	// lock guards what the library asks for.
	lock      sync.Mutex
	cert, key []byte
	listeners []dynamiccertificates.Listener
}

// New returns when there is a certificate to show, be it one that should be replaced and can't be at the moment. It waits a
// minute at most for a kube-apiserver that can't be reached, and not at all when waiting is no help: its error tells what is
// missing. Run keeps the certificate from then on.
func New(ctx context.Context, config Config) (*Controller, error) {
	c, err := newController(config, expiry.Shown())
	if err != nil {
		return nil, err
	}
	if err := c.start(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

func newController(config Config, shown expiry.Gauge) (*Controller, error) {
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("serving certificate: %w", err)
	}
	if config.Clock == nil {
		config.Clock = clock.RealClock{}
	}
	return &Controller{config: config, secrets: config.Secrets.Secrets(config.Namespace), expiry: shown, told: map[string]string{}}, nil
}

func (c *Controller) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("timed out after %s", startTimeout))
	defer cancel()
	var err error
	for {
		// An attempt that ctx interrupted says nothing about why the earlier ones failed.
		if result := c.round(ctx); err == nil || !interrupted(ctx, result) {
			err = result
		}
		certificate := c.state.Serving.Certificate
		usable := certificate != nil && c.config.Clock.Now().Before(certificate.NotAfter)
		if !usable && lasting(err) {
			return err
		}
		c.tell(ctx, c.Name(), err)
		if usable {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w, %w", err, context.Cause(ctx))
		case <-time.After(time.Second):
		}
	}
}

func interrupted(ctx context.Context, err error) bool {
	deadline, _ := ctx.Deadline()
	return err != nil && (ctx.Err() != nil || !time.Now().Before(deadline))
}

// lasting tells whether an error is more than a kube-apiserver that is away or busy.
func lasting(err error) bool {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		code := status.Status().Code
		return code < http.StatusInternalServerError && code != http.StatusTooManyRequests && !errors.Is(err, errOvertaken)
	}
	var unreachable *url.Error
	return !errors.As(err, &unreachable) && !errors.Is(err, context.DeadlineExceeded)
}

// Run looks every minute, and when somebody changes the Secret or an APIService, whether all is as it should be, until ctx ends.
// While something is wrong, which is logged once, the server goes on with the certificate that it has.
func (c *Controller) Run(ctx context.Context) {
	changed := make(chan struct{}, 1)
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { watched{name: c.config.Name, open: c.secrets.Watch, restored: true}.run(ctx, changed) })
	for _, name := range c.config.APIServices {
		watching.Go(func() { watched{name: name, open: c.apiServices().Watch}.run(ctx, changed) })
	}
	for {
		wait := period
		if len(c.told) > 0 {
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
		c.tell(ctx, c.Name(), c.round(ctx))
	}
}

// tell logs what is wrong with something, once as long as it stays the same, and that nothing is any more.
func (c *Controller) tell(ctx context.Context, about string, err error) {
	logger := klog.FromContext(ctx)
	switch before, told := c.told[about]; {
	case err == nil && told:
		delete(c.told, about)
		logger.Info("Serving certificate reconciliation recovered", "about", about)
	case err != nil && before != err.Error() && ctx.Err() == nil:
		c.told[about] = err.Error()
		logger.Error(err, "Failed to reconcile the serving certificate; retrying", "about", about)
	}
}

// round brings Secret, APIServices and the certificate that is shown to what they should be.
func (c *Controller) round(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	var err error
	for range attempts {
		// In this order: an APIService that another replica changes after we have looked is not changed back by what we know of
		// the Secret.
		services := c.look(ctx)
		if err = c.keep(ctx, services); err == nil {
			err = c.publish(ctx, services)
		}
		if !errors.Is(err, errOvertaken) {
			return err
		}
	}
	return err
}

// keep reads the Secret, writes what should be in it, and shows its certificate.
func (c *Controller) keep(ctx context.Context, services []apiService) error {
	secret, err := c.secrets.Get(ctx, c.config.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		secret, err = c.create(ctx)
	}
	if err != nil {
		return fmt.Errorf("the Secret %s cannot be read or created: %w", c.Name(), err)
	}
	state, err := rotation.Load(secret.Data)
	if err != nil {
		return fmt.Errorf("the Secret %s: %w", c.Name(), err)
	}
	lost := state.CA.Certificate == nil
	if lost {
		state = c.state
	} else {
		// It may be good for a while, even if the next one can't be written.
		c.use(state)
	}
	state, changes, err := state.Next(rotation.Situation{Now: c.config.Clock.Now(), Names: c.config.ServingNames, Trusted: bundles(services), Lost: lost})
	if err != nil {
		return fmt.Errorf("the Secret %s: %w", c.Name(), err)
	}
	if len(changes) > 0 {
		if err := c.write(ctx, secret, state); err != nil {
			return fmt.Errorf("writing the Secret %s: %w", c.Name(), err)
		}
		logger := klog.FromContext(ctx)
		logger.Info("Updated the serving certificate Secret", "secret", c.Name(), "changes", describeChanges(changes))
		if slices.Contains(changes, rotation.CAExpired) {
			logger.Error(nil, "Replaced an expired serving CA; kube-apiserver could not verify any replica while it was expired", "secret", c.Name())
		}
	}
	c.use(state)
	return nil
}

// create makes an empty Secret, which any replica may fill. It applies it: permission to do that can be limited to a name.
func (c *Controller) create(ctx context.Context) (*corev1.Secret, error) {
	// A Secret of this type must have both.
	empty := map[string][]byte{corev1.TLSCertKey: {}, corev1.TLSPrivateKeyKey: {}}
	secret, err := c.secrets.Apply(ctx, applycorev1.Secret(c.config.Name, c.config.Namespace).WithType(corev1.SecretTypeTLS).WithData(empty),
		metav1.ApplyOptions{FieldManager: manager})
	if apierrors.IsConflict(err) {
		return nil, fmt.Errorf("%w: %w", errOvertaken, err)
	}
	return secret, err
}

func (c *Controller) write(ctx context.Context, secret *corev1.Secret, state rotation.State) error {
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	state.Store(secret.Data)
	_, err := c.secrets.Update(ctx, secret, metav1.UpdateOptions{FieldManager: manager})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return fmt.Errorf("%w: %w", errOvertaken, err)
	}
	return err
}
