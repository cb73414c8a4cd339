// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"context"
	"errors"
	"fmt"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
)

// AcceptLoss tells the replicas to go on without what is lost. If one is ready, it waits until a replica has done that, and returns
// true.
func (in Installation) AcceptLoss(ctx context.Context, losses binding.Losses) (applied bool, _ error) {
	s, err := in.findServer(ctx)
	if err != nil {
		return false, err
	}
	claims := casecrets.NewClaimStore(in.Client.CoreV1(), in.Service.Namespace, in.Service.Name)
	if err := binding.Accept(ctx, claims, losses); err != nil {
		return false, err
	}
	if s.deployment.Status.ReadyReplicas == 0 {
		return false, nil
	}
	err = in.await(ctx, "a replica to accept the loss", func(ctx context.Context) error {
		claim, err := claims.Load(ctx)
		if err == nil && claim.Accept != (binding.Losses{}) {
			err = errors.New("no replica has done that yet")
		}
		return err
	})
	if err != nil {
		return false, fmt.Errorf("%w\n"+`the request remains; "pinnace ca list" shows whether something else is lost`, err)
	}
	return true, nil
}
