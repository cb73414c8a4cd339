// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// ReadDisputes assigns each dispute to a credential, because only those can be suspended and resumed. The dispute of an account
// ends with that account. groupPrefix starts the etcd keys of the API group.
func (s *Server) ReadDisputes(ctx context.Context, groupPrefix string) (grantstate.Disputes, error) {
	all, err := rollback.ReadDisputes(ctx, s.Etcd, groupPrefix)
	if err != nil {
		return nil, err
	}
	disputes := grantstate.Disputes{}
	for _, dispute := range all {
		credential := dispute.Name()
		if dispute.IsOfAccount() {
			credential, err = s.credentialNameOf(ctx, dispute.Name())
		}
		if err != nil {
			return nil, err
		}
		if credential != "" {
			disputes[credential] = append(disputes[credential], dispute)
		}
	}
	return disputes, nil
}

// credentialNameOf returns "" for an account that has ended. The cache suffices, because no server runs during a restore.
func (s *Server) credentialNameOf(ctx context.Context, accountName string) (string, error) {
	if s.accounts.storage == nil {
		return "", nil
	}
	switch account, err := s.accounts.getAt(ctx, accountName, fromCache); {
	case apierrors.IsNotFound(err):
		return "", nil
	case err != nil, account.Spec.Deactivated:
		return "", err
	default:
		return account.Spec.CredentialName, nil
	}
}
