// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ecdh"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/serveruser"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/process/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	credentialstorage "github.com/pinnace-io/pinnace/pkg/registry/pki/acmecredential/storage"
)

const credentialsResource = "acmecredentials"

// Attach connects the server to its storage, and returns the endpoint of ACMECredentials.
func (s *Server) Attach(credentials *credentialstorage.REST, b Backend) rest.Storage {
	s.backend = b
	s.credentials.storage, s.accounts.storage, s.orders.storage = credentials, b.Accounts, b.Orders
	return &credentialEndpoint{REST: credentials, server: s}
}

// credentialEndpoint checks each new credential. This is not an admission plugin, because plugins can be disabled.
type credentialEndpoint struct {
	*credentialstorage.REST
	server *Server
}

// Create implements rest.Creater.
func (e *credentialEndpoint) Create(
	ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions,
) (runtime.Object, error) {
	s, credential := e.server, obj.(*pkiv1alpha1.ACMECredential)
	credential.Status = pkiv1alpha1.ACMECredentialStatus{}
	if s.URL != nil {
		credential.Status.DirectoryURL, credential.Status.ServingSignerName = s.link("directory"), s.ServingSigner
	}
	authority, _ := s.authorityOf(credential.Spec.SignerName)
	if key, err := s.serverKey(authority); err == nil {
		credential.Status.ServerKey = key.PublicKey().Bytes()
	}
	return e.REST.Create(ctx, credential, func(ctx context.Context, obj runtime.Object) error {
		if err := s.checkNewCredential(ctx, obj.(*pkiv1alpha1.ACMECredential)); err != nil || validate == nil {
			return err
		}
		return validate(ctx, obj)
	}, options)
}

// Update implements rest.Updater. Server-side apply must not create a credential, because that would bypass Create.
func (e *credentialEndpoint) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc,
	validateUpdate rest.ValidateObjectUpdateFunc, _ bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return e.REST.Update(ctx, name, info, validateCreate, validateUpdate, false, options)
}

func (s *Server) checkNewCredential(ctx context.Context, credential *pkiv1alpha1.ACMECredential) error {
	spec, path := credential.Spec, field.NewPath("spec")
	certrecords.AuditNames(ctx, spec.SignerName, "", spec.Names)
	creator, _ := request.UserFrom(ctx) // every request has one after authentication
	if lacks, err := s.lackedPermission(ctx, creator, spec.SignerName); err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	} else if lacks != "" {
		return apierrors.NewForbidden(schema.GroupResource{Group: s.Group, Resource: credentialsResource}, credential.Name,
			errors.New("a credential approves its certificates: "+lacks))
	}
	var errs field.ErrorList
	if !spec.ExpirationTime.After(s.Clock.Now()) {
		errs = append(errs, field.Invalid(path.Child("expirationTime"), spec.ExpirationTime, "must be in the future"))
	}
	if signer := s.FindSigner(spec.SignerName); signer == nil || credential.Status.ServerKey == nil {
		errs = append(errs, field.Invalid(path.Child("signerName"), spec.SignerName, "this server does not run that signer"))
	} else if err := checkSigner(signer); err != nil {
		errs = append(errs, field.Invalid(path.Child("signerName"), spec.SignerName, err.Error()))
	} else if seconds := spec.ExpirationSeconds; seconds != nil && signer.Lifetime(seconds) != time.Duration(*seconds)*time.Second {
		warning.AddWarning(ctx, "", fmt.Sprintf("signer %s does not allow that lifetime, so its certificates will last %s",
			spec.SignerName, duration.HumanDuration(signer.Lifetime(seconds))))
	}
	if len(errs) > 0 {
		return apierrors.NewInvalid(schema.GroupKind{Group: s.Group, Kind: "ACMECredential"}, credential.Name, errs)
	}
	return nil
}

// lackedPermission says why a user may not have a credential for a signer, or returns "".
func (s *Server) lackedPermission(ctx context.Context, creator user.Info, signerName string) (string, error) {
	a := s.backend.Authorizer
	decision, _, err := a.Authorize(ctx, issuance.Creation(creator, s.Group, credentialsResource))
	if decision == authorizer.DecisionNoOpinion && err != nil {
		return "", fmt.Errorf("checking whether user %q may create credentials: %w", creator.GetName(), err)
	} else if decision != authorizer.DecisionAllow {
		return fmt.Sprintf("user %q may not create ACME credentials", creator.GetName()), nil
	}
	if lacks, err := issuance.MayApprove(ctx, a, creator, s.CSRGroup, signerName); lacks != "" {
		return lacks, err
	}
	return issuance.Denial(ctx, a, creator, s.CSRGroup, s.Group)
}

// credentialOf reads an account's credential, and fails if the account or the credential has ended.
func (s *Server) credentialOf(ctx context.Context, account *pkiv1alpha1.ACMEAccount, source string) (*pkiv1alpha1.ACMECredential, error) {
	if account.Spec.Deactivated || account.DeletionTimestamp != nil {
		return nil, forbidden("account %s is deactivated", account.Name)
	}
	credential, err := s.credentials.getAt(ctx, account.Spec.CredentialName, source)
	nameReused := err == nil && credential.UID != account.Spec.CredentialUID
	if apierrors.IsNotFound(err) || nameReused {
		return nil, forbidden("credential %s was withdrawn", account.Spec.CredentialName)
	} else if err != nil {
		return nil, err
	}
	if source == fromCache { // the rest reads etcd
		return credential, s.checkNotEnded(credential)
	}
	return credential, s.checkCredential(ctx, credential)
}

// checkCredential fails if a leaked key or a revoked login may have created a credential, or a restore revived it.
func (s *Server) checkCredential(ctx context.Context, credential *pkiv1alpha1.ACMECredential) error {
	if err := s.Revocations.Confirm(ctx); err != nil {
		return err
	}
	if err := s.checkNotEnded(credential); err != nil || s.backend.CheckHold == nil {
		return err
	}
	if err := s.backend.CheckHold(ctx, credential); err != nil {
		return unavailable(`the account may be on hold after a restore; if so, an administrator ends the hold with "certificate resume-renewals"`)
	}
	return nil
}

// checkNotEnded uses only what this replica has in memory.
func (s *Server) checkNotEnded(credential *pkiv1alpha1.ACMECredential) error {
	authority, found := s.authorityOf(credential.Spec.SignerName)
	if !found {
		return unavailable("the server does not run signer %q now", credential.Spec.SignerName)
	}
	key, err := s.serverKey(authority)
	if err := cmp.Or(err, s.backend.CheckKeys()); err != nil {
		return err
	}
	switch own := s.Catalog.Own; {
	case !bytes.Equal(key.PublicKey().Bytes(), credential.Status.ServerKey):
		return forbidden("credential %s is from before the CA of its signer was replaced", credential.Name)
	case own != nil && own().Replacement != "" && own().Replacement != credential.Annotations[keyring.ReplacementAnnotation]:
		return forbidden("credential %s is from before the server's CA was replaced", credential.Name)
	case s.Revocations.LoginRevoked(issuance.UserOf(credential.Status.Creator)):
		return forbidden("credential %s was created with a login that is now revoked", credential.Name)
	}
	return nil
}

// Run deletes the credentials whose creator's login is revoked, until ctx is done. They must not outlive that
// revocation, which is deleted some time after the login expires.
func (s *Server) Run(ctx context.Context) {
	for s.credentials.storage != nil {
		if !sleep.For(ctx, time.Minute) {
			return
		}
		if err := s.deleteRevoked(ctx); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete the ACME credentials of revoked logins; will retry")
		}
	}
}

func (s *Server) deleteRevoked(ctx context.Context) error {
	list, err := s.credentials.storage.List(serveruser.Context(ctx), &metainternalversion.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return err
	}
	for _, credential := range list.(*pkiv1alpha1.ACMECredentialList).Items {
		if s.Revocations.LoginRevoked(issuance.UserOf(credential.Status.Creator)) {
			if err := s.credentials.delete(ctx, credential.Name); err != nil && !apierrors.IsNotFound(err) {
				return err
			}
		}
	}
	return nil
}

// secretOf returns the MAC key of a credential.
func (s *Server) secretOf(credential *pkiv1alpha1.ACMECredential) ([]byte, error) {
	authority, found := s.authorityOf(credential.Spec.SignerName)
	if !found {
		return nil, unavailable("the server does not run the signer of this credential now")
	}
	key, err := s.serverKey(authority)
	if err != nil {
		return nil, err
	}
	secret, err := acmecred.Secret(key, credential.Spec.CreatorKey, credential.UID)
	if err != nil {
		return nil, errWrongBinding()
	}
	return secret, nil
}

// serverKey remembers its results, because every request needs one and deriving it costs as much as a signature.
func (s *Server) serverKey(authority cacontroller.Authority) (*ecdh.PrivateKey, error) {
	if key, found := s.serverKeys.Load(string(authority.Ring.SharingKey)); found {
		return key.(*ecdh.PrivateKey), nil
	}
	key, err := acmecred.ServerKey(authority.Ring.SharingKey)
	if err == nil {
		s.serverKeys.Store(string(authority.Ring.SharingKey), key)
	}
	return key, err
}
