// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"
)

// Assumption is something that a test cluster took for granted because it runs no containers.
type Assumption struct {
	// Kind is HelmTest, HelmHook, Job, Webhook, APIService, Reference, PodSigner, SharedVolume or NoPods.
	Kind string
	// Subject names the object or webhook, such as "Job default/migrate".
	Subject string
	// Detail is optional, and says where the subject is used, or why it has no pods.
	Detail string
}

// Assumptions returns what a test cluster has assumed so far, sorted by kind and subject. Call it between Start and Stop. Only an
// Environment with allkinds.Kinds.ClusterNodes records all assumptions, so any other returns an error.
func (e *Environment) Assumptions(ctx context.Context) ([]Assumption, error) {
	if e.server == nil || e.assumed == nil {
		return nil, errors.New("the environment is not a running test cluster")
	}
	recorded, err := e.assumed.List(ctx)
	var all []Assumption
	for _, a := range recorded {
		all = append(all, Assumption{Kind: string(a.Kind), Subject: a.Subject, Detail: a.Detail})
	}
	return all, err
}
