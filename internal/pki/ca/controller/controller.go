// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// Name is the controller's name in User-Agent headers.
const Name = "certificateauthority-controller"

const (
	// resyncPeriod is the longest time until an edited or deleted ClusterTrustBundle is restored.
	resyncPeriod      = time.Minute
	initialRetryDelay = 200 * time.Millisecond
)

// ErrUnusable means that the signers configuration would be invalid with a key.
var ErrUnusable = errors.New("the signers cannot use this certificate")

// Store holds the key rings of the CAs.
type Store interface {
	// Refresh loads the changes of other replicas into the Catalog.
	Refresh(ctx context.Context) error
	// Update stores the next revision of a key ring. It blocks until the Catalog and this replica's signers use it.
	// It fails with ErrUnusable if the signers could not use a key that is new in the ring, or that starts to sign.
	Update(ctx context.Context, authority string, ring keyring.Ring) error
}

// Controller publishes and rotates CAs. It must run on the replica that signs certificates.
type Controller struct {
	Catalog *Catalog
	Store   Store
	// Changed is signaled when the Catalog changes.
	Changed <-chan struct{}
	// API and TrustBundles connect to this server.
	API          typed.PKIV1alpha1Interface
	TrustBundles certificatesclient.ClusterTrustBundleInterface
	// PublishPodSigners publishes a CA's roots in the host cluster. It is needed only if there are pod signers.
	PublishPodSigners func(ctx context.Context, authority string) error
	// PublishNativeSigners does the same for the signers of native CSRs. It is nil if this server serves certificates.k8s.io itself.
	PublishNativeSigners func(ctx context.Context, authority string) error
	// AdminExpiry returns when the administrator's certificate expires. It is required only if the server has its own CA.
	AdminExpiry func() time.Time
	// Stored returns the names of the CAs in the data directory. It is required only if the server has its own CA.
	Stored func() ([]string, error)
	// FileKeyID, if set, returns the key in the files of a CA, or "" if it has none.
	FileKeyID func(authority string) string
	// Propagation is the maximum time that a replica takes to apply a changed key ring. OwnStaleness is how long a replica keeps
	// trusting its cached copy of the server's own CA while it cannot reach etcd.
	Propagation, OwnStaleness time.Duration
	// LastUse returns until when a recorded certificate of a CA key is valid or can renew itself.
	LastUse func(context.Context, *x509.Certificate) (time.Time, error)
	// Problem, if set, returns what else the status of a CA must report.
	Problem func(authority string) error
	// SteadyClock, if set, decides the steps that nobody has requested and that cannot be undone.
	Clock, SteadyClock clock.PassiveClock
}

// Run reconciles all CAs whenever a CA changes or a rotation step is due, until ctx is done.
func (c Controller) Run(ctx context.Context) {
	specChanged := make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { c.watch(ctx, specChanged) })

	for retry := initialRetryDelay; ctx.Err() == nil; {
		delay, err := c.reconcileAll(ctx)
		if err == nil {
			retry = initialRetryDelay
		} else {
			// Do not log the first failures, which are usually conflicts or come from caches that are still starting.
			if retry >= time.Second && ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Failed to publish or rotate CAs; retrying")
			}
			delay, retry = min(delay, retry), min(2*retry, resyncPeriod)
		}
		select {
		case <-ctx.Done():
		case <-c.Changed:
		case <-specChanged:
		case <-time.After(delay):
		}
	}
}

// watch signals specChanged whenever the spec of a CertificateAuthority changes.
func (c Controller) watch(ctx context.Context, specChanged chan<- struct{}) {
	signal := func() {
		select {
		case specChanged <- struct{}{}:
		default:
		}
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(c.API.RESTClient(), "certificateauthorities", metav1.NamespaceAll, fields.Everything()),
		ObjectType:    &pkiv1alpha1.CertificateAuthority{},
		Handler: cache.FilteringResourceEventHandler{
			FilterFunc: func(obj any) bool {
				ca, ok := obj.(*pkiv1alpha1.CertificateAuthority)
				return ok && ca.Generation != ca.Status.ObservedGeneration
			},
			Handler: cache.ResourceEventHandlerFuncs{AddFunc: func(any) { signal() }, UpdateFunc: func(_, _ any) { signal() }},
		},
	})
	informer.RunWithContext(ctx)
}

func (c Controller) reconcileAll(ctx context.Context) (time.Duration, error) {
	// Refresh first, so that a new leader does not publish an outdated key ring.
	if err := c.Store.Refresh(ctx); err != nil {
		return resyncPeriod, err
	}
	stored, err := c.API.CertificateAuthorities().List(ctx, metav1.ListOptions{})
	if err != nil {
		return resyncPeriod, err
	}
	delay, unused := resyncPeriod, stored.Items
	var errs []error
	var leakedKeyIDs []string
	for _, authority := range c.Catalog.All() {
		object := &pkiv1alpha1.CertificateAuthority{Name: authority.Name}
		if i := slices.IndexFunc(unused, func(ca pkiv1alpha1.CertificateAuthority) bool { return ca.Name == authority.Name }); i >= 0 {
			object, unused = unused[i].DeepCopy(), slices.Delete(unused, i, i+1)
		}
		due, err := c.reconcile(ctx, authority, object, slices.Concat(leakedKeyIDs, object.Spec.ReplaceKeyIDs))
		// Pass the leaked key IDs on to the other CAs only after the server's own CA has been replaced. Before that, a leaked
		// client certificate could still request certificates from their new keys, and a leaked keyring.Ring.SharingKey could
		// decrypt those keys.
		if authority.Name == keyring.OwnAuthority && !c.Catalog.Own().Has(object.Spec.ReplaceKeyIDs...) {
			leakedKeyIDs = object.Spec.ReplaceKeyIDs
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("CA %q: %w", authority.Name, err))
		} else if !due.IsZero() {
			delay = min(delay, due.Sub(c.Clock.Now()))
		}
	}
	for _, object := range unused {
		klog.FromContext(ctx).Error(nil, "A CA is no longer configured, so its certificates cannot be revoked; check --signers-config", "authority", object.Name)
		if err := c.API.CertificateAuthorities().Delete(ctx, object.Name, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			errs = append(errs, err)
		}
	}
	return delay, errors.Join(errs...)
}

// reconcile performs the rotation steps that are due and updates the CA's status. It returns the time of the next step, if any.
func (c Controller) reconcile(ctx context.Context, authority Authority, object *pkiv1alpha1.CertificateAuthority, leakedKeyIDs []string) (due time.Time, err error) {
	if object.UID == "" {
		if object, err = c.API.CertificateAuthorities().Create(ctx, object, metav1.CreateOptions{}); err != nil {
			return time.Time{}, err
		}
	}
	if authority.Suspended != nil {
		return time.Time{}, c.reportSuspension(ctx, authority, object)
	}
	r := rotation{
		Authority: authority, object: object, propagation: c.Propagation, revocationDelay: c.Propagation, leakedKeyIDs: leakedKeyIDs,
		lastRecordedExpiry: func(ca *x509.Certificate) (time.Time, error) { return c.LastUse(ctx, ca) },
	}
	if c.FileKeyID != nil {
		r.fileKeyID = c.FileKeyID(authority.Name)
	}
	if c.Problem != nil {
		r.problem = c.Problem(authority.Name)
	}
	var unused []string
	var unusedErr error
	if authority.Name == keyring.OwnAuthority {
		r.adminExpiry, r.revocationDelay = c.AdminExpiry(), max(c.Propagation, c.OwnStaleness+time.Second)
		unused, unusedErr = c.unusedAuthorities()
	}
	stepErr := errors.Join(c.advance(ctx, &r), unusedErr)
	id := r.Ring.Replacement
	if authority.Name == keyring.OwnAuthority && object.Annotations[keyring.ReplacementAnnotation] != id {
		metav1.SetMetaDataAnnotation(&object.ObjectMeta, keyring.ReplacementAnnotation, id)
		if object, err = c.API.CertificateAuthorities().Update(ctx, object, metav1.UpdateOptions{}); err != nil {
			return time.Time{}, errors.Join(stepErr, err)
		}
	}

	status := r.status(r.missingKeys(ctx, c.Catalog.All()))
	status.UnusedAuthorities = unused
	if stepErr != nil {
		status.Progressing, status.Message = true, stepErr.Error()
	}
	due = r.removalEffectiveAt()
	for _, key := range r.Ring.Keys {
		if next := r.dueTime(key); !next.IsZero() && (due.IsZero() || next.Before(due)) {
			due = next
		}
	}
	if !equality.Semantic.DeepEqual(status, object.Status) {
		object.Status = status
		_, err = c.API.CertificateAuthorities().UpdateStatus(ctx, object, metav1.UpdateOptions{})
	}
	return due, errors.Join(stepErr, err)
}

// reportSuspension keeps the keys that the status had, because they say what is lost. No rotation step runs, and no bundle changes.
func (c Controller) reportSuspension(ctx context.Context, authority Authority, object *pkiv1alpha1.CertificateAuthority) error {
	status := *object.Status.DeepCopy()
	if len(status.Keys) == 0 && len(authority.Ring.Keys) > 0 {
		status = rotation{Authority: authority, object: object, now: c.Clock.Now()}.status(nil)
	}
	for i := range status.Keys {
		status.Keys[i].Unavailable = true
	}
	status.ObservedGeneration, status.SignerNames = object.Generation, authority.signerNames()
	status.Progressing = true // so that no command takes its change for applied
	status.Message = "suspended, so it signs nothing and has no CRL: " + authority.Suspended.Error()
	if equality.Semantic.DeepEqual(status, object.Status) {
		return nil
	}
	object.Status = status
	_, err := c.API.CertificateAuthorities().UpdateStatus(ctx, object, metav1.UpdateOptions{})
	return err
}

func (c Controller) unusedAuthorities() ([]string, error) {
	stored, err := c.Stored()
	return slices.DeleteFunc(stored, func(name string) bool {
		_, configured := c.Catalog.Get(name)
		return configured
	}), err
}

// advance performs the rotation steps that are due. It publishes the trust bundles before each step, so that a key signs only
// after its root certificate is in every bundle. Leaked keys are replaced without waiting for the bundles.
func (c Controller) advance(ctx context.Context, r *rotation) (err error) {
	for {
		if !r.mustReplace() {
			err = c.publish(ctx, r.Authority)
		}
		r.now = c.Clock.Now()
		if c.SteadyClock != nil {
			r.clockLead = max(0, r.now.Sub(c.SteadyClock.Now()))
		}
		if err != nil {
			return err
		}
		next, change, err := r.step()
		if err != nil || change == "" {
			return err
		}
		if err := c.Store.Update(ctx, r.Name, next); err != nil {
			return err
		}
		klog.FromContext(ctx).Info(change, "authority", r.Name, "activeKey", next.Active().ID())
		r.Ring = next
	}
}

func (c Controller) publish(ctx context.Context, authority Authority) error {
	errs := []error{publishBundles(ctx, c.TrustBundles, authority, c.Catalog.All())}
	// Other controllers keep the trust bundles in the host cluster up to date. Publish them here only when a root is added or
	// removed, because the rotation must wait for those changes.
	pending, staged := authority.Ring.Pending()
	rootsChanged := (staged && pending.PublishedAt.IsZero()) || len(authority.Ring.Former) > 0
	if rootsChanged && len(authority.PodSigners) > 0 {
		errs = append(errs, c.PublishPodSigners(ctx, authority.Name))
	}
	if rootsChanged && c.PublishNativeSigners != nil {
		errs = append(errs, c.PublishNativeSigners(ctx, authority.Name))
	}
	return errors.Join(errs...)
}
