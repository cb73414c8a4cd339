// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// podCertificatesUntil returns when the last pod certificate of a Retiring key may expire, or nil if it has none. The time
// starts when the status first shows the key as Retiring, so losing the status can only make it later.
func (r rotation) podCertificatesUntil(key keyring.Key) *metav1.Time {
	if key.Phase != keyring.Retiring {
		return nil
	}
	for _, published := range r.object.Status.Keys {
		if published.ID == key.ID() && published.PodCertificatesUntil != nil {
			return published.PodCertificatesUntil
		}
	}
	if len(r.PodSigners) == 0 {
		return nil
	}
	var longest time.Duration
	for _, signer := range r.PodSigners {
		longest = max(longest, signer.MaxDuration)
	}
	until := earliest(r.now.Add(r.propagation).Add(longest), key.NotAfter())
	return &metav1.Time{Time: until.Truncate(time.Second)}
}
