// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/authorities"
	"github.com/pinnace-io/pinnace/internal/certrecords"
	"github.com/pinnace-io/pinnace/internal/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/authz"
	"github.com/pinnace-io/pinnace/pkg/registry/pki/certificaterevocation"
	"github.com/pinnace-io/pinnace/pkg/registry/pki/certificaterevocation/storage"
)

const (
	// verbRevoke is the verb on signers that allows revoking their certificates.
	verbRevoke = "revoke"
	// observeTimeout bounds how long a response waits for this replica to enforce the revocation.
	observeTimeout = 2 * time.Second
)

// Config configures the endpoint of CertificateRevocations.
type Config struct {
	// Group is the served name of pki.pinnace.dev, and CSRGroup that of certificates.k8s.io.
	Group, CSRGroup string
	Catalog         *authorities.Catalog
	Records         certrecords.Client
	Set             *Set
	// ClientCA, if set, is a CA without a key here whose certificates can be revoked for this server's own logins.
	ClientCA   dynamiccertificates.CAContentProvider
	Authorizer authorizer.Authorizer
	Clock      clock.PassiveClock
}

// Endpoint makes the generated endpoint identify the certificate and authorize the user for its signer. It is not an
// admission plugin, because it must not be possible to disable it.
func (c Config) Endpoint(generated *storage.REST) rest.Storage {
	return &endpoint{REST: generated, config: c}
}

type endpoint struct {
	*storage.REST
	config Config
}

// Create implements rest.Creater.
func (e *endpoint) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	revocation := obj.(*pkiv1alpha1.CertificateRevocation)
	target, err := e.config.complete(ctx, revocation)
	if err != nil {
		return nil, err
	}
	created, err := e.REST.Create(ctx, revocation, validate, options)
	if err != nil || dryrun.IsDryRun(options.DryRun) {
		return created, err
	}
	if target.record != nil {
		// The cleaner repeats this if it fails.
		if err := e.config.Records.MarkRevoked(ctx, target.record.Name, created.(*pkiv1alpha1.CertificateRevocation)); err != nil && !apierrors.IsNotFound(err) {
			klog.FromContext(ctx).Error(err, "Failed to mark a certificate record as revoked; will retry", "record", target.record.Name)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()
	e.config.Set.waitFor(ctx, revocation.Name)
	return created, nil
}

// Update implements rest.Updater. Server-side apply must not create a revocation, because that would bypass Create.
func (e *endpoint) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc,
	_ bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return e.REST.Update(ctx, name, info, validateCreate, validateUpdate, false, options)
}

// complete authorizes a new revocation, and sets its name and status.
func (c Config) complete(ctx context.Context, revocation *pkiv1alpha1.CertificateRevocation) (target, error) {
	kind := schema.GroupKind{Group: c.Group, Kind: "CertificateRevocation"}
	if errs := certificaterevocation.ValidateSpec(revocation.Spec); len(errs) > 0 {
		return target{}, apierrors.NewInvalid(kind, revocation.Name, errs)
	}
	t, err := c.resolve(ctx, revocation.Spec)
	if invalid, ok := errors.AsType[*field.Error](err); ok {
		return target{}, apierrors.NewInvalid(kind, revocation.Name, field.ErrorList{invalid})
	} else if err != nil {
		return target{}, apierrors.NewServiceUnavailable(fmt.Sprintf("looking up the certificate's record: %v", err))
	}

	name := t.status.SerialNumber + "." + t.nameSuffix
	user, _ := request.UserFrom(ctx) // every request has one after authentication
	for _, signer := range t.signers {
		if !authz.MayUseSigner(ctx, c.Authorizer, user, verbRevoke, authz.Signer{Group: c.CSRGroup, Name: signer}) {
			reason := fmt.Sprintf("user not permitted to revoke certificates of signer %q", signer)
			if len(t.signers) > 1 {
				reason += "; no record proves which signer of the CA issued this certificate, so all of them are required"
			}
			return target{}, apierrors.NewForbidden(schema.GroupResource{Group: c.Group, Resource: "certificaterevocations"}, name, errors.New(reason))
		}
	}

	if revocation.Name != "" && revocation.Name != name {
		warning.AddWarning(ctx, "", "metadata.name is ignored: the revocation is named "+name)
	}
	revocation.Name, revocation.GenerateName = name, ""
	revocation.Status = t.status
	revocation.Status.RevokedBy = user.GetName()
	if t.chain != nil {
		// Storing the certificate lets an exported revocation be created again without the record. Storing only
		// certificates drops a private key that was in the same file.
		revocation.Spec = pkiv1alpha1.CertificateRevocationSpec{Certificate: string(userfile.EncodeCertificates(t.chain...)), Reason: revocation.Spec.Reason}
	}
	return t, nil
}
