// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"context"
	"net/http"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// credentialOf reads an account's credential, and fails unless both are active.
func (s *Server) credentialOf(ctx context.Context, account *pkiv1alpha1.ACMEAccount, source string) (*pkiv1alpha1.ACMECredential, error) {
	if account.Spec.Deactivated || account.DeletionTimestamp != nil {
		// RFC 8555, section 7.3.6, requires this status.
		return nil, inactive(newProblem(http.StatusUnauthorized, unauthorized, "account %s is deactivated", account.Name))
	}
	credential, err := s.credentials.getAt(ctx, account.Spec.CredentialName, source)
	nameReused := err == nil && credential.UID != account.Spec.CredentialUID
	if apierrors.IsNotFound(err) || nameReused {
		return nil, inactive(forbidden("credential %s was withdrawn", account.Spec.CredentialName))
	} else if err != nil {
		return nil, err
	}
	if source == fromCache {
		return credential, s.check(s.State.Cached(), s.factsOf(credential))
	}
	return credential, s.checkCredential(ctx, credential)
}

func (s *Server) checkCredential(ctx context.Context, credential *pkiv1alpha1.ACMECredential) error {
	view, err := s.State.CurrentWithDisputes(ctx)
	if err != nil {
		return err
	}
	return s.check(view, s.factsOf(credential))
}

// check returns the problem for a credential that is not active. After a 503, a client keeps its account and tries again.
func (s *Server) check(view grantstate.View, g grantstate.Grant) error {
	if err := s.backend.CheckKeys(); err != nil {
		return err
	}
	switch status := view.StateOf(g); {
	case status.State == pkiv1alpha1.GrantActive:
		return nil
	case status.State == pkiv1alpha1.GrantWithdrawn, status.Reason == grantstate.NotPermitted:
		return inactive(forbidden("%s", status.Message))
	default:
		return inactive(unavailable("%s", status.Message))
	}
}

// factsOf omits the facts that matter only when an order is finalized.
func (s *Server) factsOf(credential *pkiv1alpha1.ACMECredential) grantstate.Grant {
	g := grantstate.Grant{Kind: grantstate.ACMECredential, Name: credential.Name, Object: credential, Creator: &credential.Status.Creator}
	authority, _ := s.authorityOf(credential.Spec.SignerName)
	if key, err := s.serverKey(authority); err != nil {
		g.MissingSigner = credential.Spec.SignerName
	} else {
		g.SignerKeyReplaced = !bytes.Equal(key.PublicKey().Bytes(), credential.Status.ServerKey)
	}
	return g
}

func (s *Server) permissions() *issuance.Permissions {
	return &issuance.Permissions{Authorizer: s.backend.Authorizer, Group: s.Group, CSRGroup: s.CSRGroup, Resource: credentialsResource}
}

// allFactsOf leaves out a permission that cannot be checked, so that credentials can still be listed and withdrawn.
func (s *Server) allFactsOf(ctx context.Context, credentials []pkiv1alpha1.ACMECredential) (grants []grantstate.Grant) {
	permissions, logins := s.permissions(), map[string]bool{}
	for i := range credentials {
		g, name := s.factsOf(&credentials[i]), credentials[i].Spec.SignerName
		if _, known := logins[name]; !known {
			signer := s.FindSigner(name)
			logins[name] = signer != nil && grantsLogins(signer, signer.AllowsUsage(certificatesv1.UsageClientAuth))
		}
		g.UnapprovedLogin = logins[name]
		g.LostPermission, _ = permissions.Lost(ctx, *g.Creator, name)
		grants = append(grants, g)
	}
	return grants
}

// ListCredentials is a grantstate.Lister.
func (s *Server) ListCredentials(ctx context.Context) ([]grantstate.Grant, error) {
	if s.credentials.storage == nil {
		return nil, nil
	}
	list, err := s.credentials.storage.List(requestctx.WithServerUser(ctx), &metainternalversion.ListOptions{})
	if err != nil {
		return nil, err
	}
	return s.allFactsOf(ctx, list.(*pkiv1alpha1.ACMECredentialList).Items), nil
}

// setStates sets status.grant, unless this replica cannot know it.
func (s *Server) setStates(ctx context.Context, credentials []pkiv1alpha1.ACMECredential) {
	if len(credentials) == 0 {
		return
	}
	if view, err := s.State.CurrentWithDisputes(ctx); err == nil {
		for i, g := range s.allFactsOf(ctx, credentials) {
			credentials[i].Status.Grant = view.StateOf(g)
		}
	}
}
