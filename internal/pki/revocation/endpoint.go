// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificaterevocation"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificaterevocation/storage"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// verbRevoke is the RBAC verb that a user needs on a signer to revoke that signer's certificates.
	verbRevoke = "revoke"
	// auditAnnotation is the audit annotation that lists the revocations that a request created or found. It is needed because the
	// create request itself contains no object name.
	auditAnnotation = "pki.pinnace.dev/revocations"
	// compromiseSuffix is appended to the name of a second revocation, which adds keyCompromise to a certificate that was
	// already revoked for another reason.
	compromiseSuffix = ".key-compromise"
	// renewalsSuffix is appended to the name of a second revocation, which reaches the renewals of a superseded certificate,
	// and the grants of its user.
	renewalsSuffix = ".renewals"
)

// Config configures the endpoint of CertificateRevocations.
type Config struct {
	// Group and CSRGroup are the names under which the pki.pinnace.dev and certificates.k8s.io groups are served.
	Group, CSRGroup string
	Catalog         *cacontroller.Catalog
	Records         certrecords.Client
	Mirror          *Mirror
	Index           *Index
	// ClientCA, if set, is the --client-ca-file bundle. The server has no key for these CAs, so revoking one of their
	// certificates only stops it from authenticating to this server.
	ClientCA   dynamiccertificates.CAContentProvider
	Authorizer authorizer.Authorizer
	Clock      clock.PassiveClock
	// GrantsLogins reports whether client certificates from the CA with a chain may log in.
	GrantsLogins func(chain []*x509.Certificate) bool
	// StoppedBy describes the grants that the named revocations suspend or withdraw.
	StoppedBy func(ctx context.Context, revocations ...string) ([]string, error)
	// LastRestore, if set, returns the last restore that may have lost records.
	LastRestore func(context.Context) (rollback.Restore, error)
}

// Endpoint wraps the generated storage, so that a create request looks up the certificate and checks that the user has the revoke
// permission for its signer. This is not an admission plugin, because plugins can be disabled.
func (c Config) Endpoint(generated *storage.REST) rest.Storage {
	return &endpoint{REST: generated, config: c}
}

type endpoint struct {
	*storage.REST
	config Config
}

// creation is the state of one create request, which can revoke several certificates.
type creation struct {
	*endpoint
	validate rest.ValidateObjectFunc
	options  *metav1.CreateOptions
	// names lists the revocations that this request has created or found so far.
	names []string
	// origins holds status.origin of those revocations.
	origins sets.Set[string]
}

// Create implements rest.Creater. It returns success or AlreadyExists only after this replica enforces the revocation.
// Each step is idempotent, so repeating an interrupted request completes it.
func (e *endpoint) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	revocation := obj.(*pkiv1alpha1.CertificateRevocation)
	target, err := e.config.complete(ctx, revocation)
	if err != nil {
		return nil, err
	}
	if dryrun.IsDryRun(options.DryRun) {
		return e.REST.Create(ctx, revocation, validate, options)
	}
	c := &creation{endpoint: e, validate: validate, options: options, origins: sets.New[string]()}
	defer func() {
		if len(c.names) > 0 {
			c.warnAboutGrants(ctx)
			audit.AddAuditAnnotation(ctx, auditAnnotation, strings.Join(c.names, ","))
		}
	}()
	created, err := c.revoke(ctx, revocation, target)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return nil, err
	}
	if err := c.revokeRelated(ctx, target, revocation.Spec.Reason); err != nil {
		return nil, err
	}
	if target.searchErr != nil {
		return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("certificate %s is revoked, but it has no record, and its renewals may still be valid; "+
			"repeat the request: %v", target.status.SerialNumber, target.searchErr))
	}
	return created, err
}

// revoke stores a revocation whose name and status are set, waits until this replica enforces it, and updates the
// IssuedCertificate.
func (c *creation) revoke(ctx context.Context, revocation *pkiv1alpha1.CertificateRevocation, t target) (runtime.Object, error) {
	mirror := c.config.Mirror
	created, createErr := c.REST.Create(ctx, revocation.DeepCopy(), c.validate, c.options)
	if createErr != nil && !apierrors.IsAlreadyExists(createErr) {
		return nil, createErr
	}
	c.names = append(c.names, revocation.Name)
	stored, err := c.waitUntilEnforced(ctx, revocation.Name)
	if err == nil && stored.unreadable != nil {
		created, createErr = c.REST.Create(ctx, revocation.DeepCopy(), c.validate, &metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		if err = createErr; err == nil {
			err = mirror.store.replace(ctx, stored, created)
		}
		if err == nil {
			stored, err = c.waitUntilEnforced(ctx, revocation.Name)
		}
	}
	if err != nil {
		return nil, err
	}
	if revocation.Spec.Reason == pkiv1alpha1.ReasonKeyCompromise && !stored.compromised() && !strings.Contains(revocation.Name, compromiseSuffix) {
		revocation.Name += compromiseSuffix
		return c.revoke(ctx, revocation, t)
	}
	origin := revocation.Status.Origin
	addsSeries := origin != "" && stored.Status.Origin != origin
	addsGrants := revocation.Status.Login && stored.Spec.Reason == pkiv1alpha1.ReasonSuperseded && revocation.Spec.Reason != stored.Spec.Reason
	if (addsSeries || addsGrants) && !strings.HasSuffix(revocation.Name, renewalsSuffix) {
		revocation.Name += renewalsSuffix
		return c.revoke(ctx, revocation, t)
	}
	if origin != "" {
		c.origins.Insert(origin)
	}
	unmarked := t.record != nil && t.record.Status.RevocationTime == nil
	lacksCompromise := t.record != nil && stored.compromised() && t.record.Status.RevocationReason != stored.Spec.Reason
	if unmarked || lacksCompromise {
		if err := c.config.Records.MarkRevoked(ctx, t.record.Name, stored.CertificateRevocation); err != nil && !apierrors.IsNotFound(err) {
			// A warning is enough, because the record cleaner retries the failed update of the IssuedCertificate.
			warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s is revoked, but its record does not show that yet: %v", stored.Status.SerialNumber, err))
		}
	}
	return created, createErr
}

// waitUntilEnforced waits until this replica enforces the named revocation, and returns it.
func (c *creation) waitUntilEnforced(ctx context.Context, name string) (*entry, error) {
	err := c.config.Mirror.sync(ctx)
	if err == nil {
		if stored := c.config.Mirror.get(name); stored != nil {
			return stored, nil
		}
		err = errors.New("it is missing from etcd")
	}
	return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("revocation %s may not be in effect yet; repeat the request: %v", name, err))
}

// GetCorruptObjDeleter implements rest.CorruptObjectDeleterProvider. The regular Delete also handles corrupt objects.
func (e *endpoint) GetCorruptObjDeleter() rest.GracefulDeleter { return e.REST }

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
		response := apierrors.NewInvalid(kind, revocation.Name, field.ErrorList{invalid})
		if invalid.Origin == originNoRecord {
			response.ErrStatus.Details.Causes[0].Type = pkiv1alpha1.CauseNoRecord
		}
		return target{}, response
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
	revocation.Status.Login = c.isLogin(t)
	if revocation.Status.Login {
		c.outlastLostRenewals(ctx, &revocation.Status, t)
	}
	if t.chain != nil {
		// Store the certificate in the spec, so that an exported revocation can be recreated without its IssuedCertificate.
		// Re-encoding the chain drops any private key that was in the same PEM file.
		revocation.Spec = pkiv1alpha1.CertificateRevocationSpec{Certificate: string(userfile.EncodeCertificates(t.chain...)), Reason: revocation.Spec.Reason}
	}
	return t, nil
}
