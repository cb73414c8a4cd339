// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"cmp"
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/acmecredential"
	credentialstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/acmecredential/storage"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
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
		// Clients keep one account for each directory, so a host with two credentials needs two.
		id := cmp.Or(credential.Name, strings.ToLower(rand.Text()))
		credential.Status.DirectoryURL, credential.Status.ServingSignerName = s.link("credential", id, "directory"), s.ServingSigner
	}
	if signer := s.FindSigner(credential.Spec.SignerName); signer != nil {
		credential.Status.CertificateSeconds = int64(signer.Lifetime(credential.Spec.ExpirationSeconds).Seconds())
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
	return e.REST.Update(ctx, name, info, validateCreate, func(ctx context.Context, obj, old runtime.Object) error {
		if err := e.server.checkUpdate(ctx, obj.(*pkiv1alpha1.ACMECredential), old.(*pkiv1alpha1.ACMECredential)); err != nil || validateUpdate == nil {
			return err
		}
		return validateUpdate(ctx, obj, old)
	}, false, options)
}

// Get implements rest.Getter.
func (e *credentialEndpoint) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	obj, err := e.REST.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	credentials := []pkiv1alpha1.ACMECredential{*obj.(*pkiv1alpha1.ACMECredential)}
	e.server.setStates(ctx, credentials)
	return &credentials[0], nil
}

// List implements rest.Lister.
func (e *credentialEndpoint) List(ctx context.Context, options *metainternalversion.ListOptions) (runtime.Object, error) {
	list, err := e.REST.List(ctx, options)
	if err == nil {
		e.server.setStates(ctx, list.(*pkiv1alpha1.ACMECredentialList).Items)
	}
	return list, err
}

func (s *Server) checkUpdate(ctx context.Context, credential, old *pkiv1alpha1.ACMECredential) error {
	const approval = pkiv1alpha1.ApprovalAnnotation
	approvedAgain := acmecredential.IsApprovedAgain(credential, old)
	if !approvedAgain && credential.Annotations[approval] == old.Annotations[approval] {
		return nil
	}
	if err := s.checkApprover(ctx, credential); err != nil {
		return err
	}
	if status := s.State.Cached().StateOf(s.factsOf(old)); status.State == pkiv1alpha1.GrantWithdrawn {
		return s.refuse(credential, status.Message)
	}
	if !approvedAgain {
		return nil
	}
	if errs := s.tryNames(ctx, credential, old.Spec.Names); len(errs) > 0 {
		return s.invalid(credential, errs)
	}
	return s.tryTakeover(ctx, credential, old)
}

func (s *Server) checkApprover(ctx context.Context, credential *pkiv1alpha1.ACMECredential) error {
	certrecords.AuditNames(ctx, credential.Spec.SignerName, "", credential.Spec.Names)
	approver, _ := request.UserFrom(ctx) // every request has one after authentication
	if lacks, err := s.permissions().Lacked(ctx, approver, credential.Spec.SignerName); err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	} else if lacks != "" {
		return s.refuse(credential, "a credential approves its certificates: "+lacks)
	}
	return nil
}

func (s *Server) refuse(credential *pkiv1alpha1.ACMECredential, reason string) error {
	return apierrors.NewForbidden(schema.GroupResource{Group: s.Group, Resource: credentialsResource}, credential.Name, errors.New(reason))
}

// invalid returns nil if there are no errors.
func (s *Server) invalid(credential *pkiv1alpha1.ACMECredential, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: s.Group, Kind: "ACMECredential"}, credential.Name, errs)
}

func (s *Server) checkNewCredential(ctx context.Context, credential *pkiv1alpha1.ACMECredential) error {
	if err := s.checkApprover(ctx, credential); err != nil {
		return err
	}
	spec, path := credential.Spec, field.NewPath("spec")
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
	if len(errs) == 0 {
		errs = s.tryNames(ctx, credential, nil)
		s.warnAboutListener(ctx)
	}
	return s.invalid(credential, errs)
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
