// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"crypto/x509"
	"errors"
	"time"

	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// The maximum time for a CA change to reach every replica and its serving certificate, for each type of deployment.
const (
	singleReplicaPropagation = time.Second
	replicaPropagation       = caPollPeriod * 3
	secretPropagation        = secretPollPeriod * 3 / 2
)

// CAStore stores the key rings of generated CAs. Its methods are never called concurrently.
type CAStore interface {
	// Prepare is called before the signers load the named CA. Ring is called after the load, and returns the CA's key ring.
	Prepare(ctx context.Context, authority string) error
	Ring(ctx context.Context, authority string) (keyring.Ring, error)
	// Find is like Ring for a CA from files, of which the store may have a copy. Create stores the first copy, unless
	// another replica has done that.
	Find(ctx context.Context, authority string) (_ keyring.Ring, found bool, _ error)
	Create(ctx context.Context, authority string, ring keyring.Ring) error
	// Commit marks the key rings of the named CAs as being in use. It applies to the key rings that the Ring method last
	// returned.
	Commit(ctx context.Context, authorities []string)
	// Sync reports whether the stored version of any loaded key ring has changed.
	Sync(ctx context.Context) (changed bool, _ error)
	// Update stores the next revision of a loaded key ring.
	Update(ctx context.Context, authority string, ring keyring.Ring) error
}

// LocalCAs is the CAStore of a standalone server, which also has a CA of its own.
type LocalCAs interface {
	CAStore
	// Own returns the active certificate and key of the server's own CA.
	Own() servercerts.KeyPair
	// AdminExpiry returns when the administrator's certificate expires.
	AdminExpiry() time.Time
	// Stored returns the names of the signers' CAs in the data directory, configured or not.
	Stored() ([]string, error)
}

// AuthoritiesConfig connects the signers to the pki.pinnace.dev API.
type AuthoritiesConfig struct {
	// Catalog receives the CAs whenever the signers are loaded.
	Catalog *cacontroller.Catalog
	// Client returns a loopback client.
	Client func(userAgent string) (pkiclient.Interface, error)
	// Recorder records the certificates of the host cluster's CSRs, which do not pass through this server's /status endpoint.
	Recorder certrecords.Recorder
	// Serve, if set, receives the signers for CertificateIssuances, which every replica signs.
	Serve func(*issuance.Signers)
	// Programs signs with external keys. If it is nil, there are none.
	Programs *keyprogram.Programs
	// Manage, if set, receives the store through which any replica can change a CA, and a function that updates their status.
	Manage func(_ cacontroller.Store, update func())
	// AtStartup, if set, receives a check that must pass before the server serves.
	AtStartup func(check func(context.Context, StoredStatus) error)
	// TryListeners, if set, fails if the named CA of a candidate configuration could not certify the server's listeners.
	// ListenerProblem returns why it cannot do that now.
	TryListeners    func(candidate *signing.Signers, authority string) error
	ListenerProblem func(authority string) error
	// LastUse and SteadyClock are passed to the CA controller.
	LastUse     func(context.Context, *x509.Certificate) (time.Time, error)
	SteadyClock clock.PassiveClock
}

// addAuthorities adds the controller that publishes and rotates the CAs, and lets this replica sign CertificateIssuances. In the
// controller argument, the caller must set the fields that differ between standalone and aggregated mode.
func (c *Controllers) addAuthorities(config AuthoritiesConfig, csrClient func(string) (rest.Interface, error), controller cacontroller.Controller) (err error) {
	if config.Serve != nil {
		config.Serve(&issuance.Signers{Current: c.signers.current.Load, Refresh: c.signers.Refresh, AutoApprove: c.approves})
	}
	if config.Manage != nil {
		config.Manage(c.signers, c.signers.notify)
	}
	if config.AtStartup != nil {
		config.AtStartup(c.signers.checkFilesAtStartup)
	}
	if controller.API, err = config.Client(cacontroller.Name); err != nil {
		return err
	}
	certificates, err := csrClient(cacontroller.Name)
	if err != nil {
		return err
	}
	controller.TrustBundles = certificatesclient.New(certificates).ClusterTrustBundles()
	controller.Catalog, controller.Store, controller.Changed = config.Catalog, c.signers, c.signers.subscribe()
	controller.Clock, controller.FileKeyID = c.signers.clock(), c.signers.fileKeyID
	controller.LastUse, controller.SteadyClock, controller.Problem = config.LastUse, config.SteadyClock, c.signers.fileProblem
	if config.ListenerProblem != nil {
		controller.Problem = func(name string) error { return errors.Join(c.signers.fileProblem(name), config.ListenerProblem(name)) }
	}
	c.controllers = append(c.controllers, func(ctx context.Context, _ record.EventBroadcaster) { controller.Run(ctx) })
	return nil
}
