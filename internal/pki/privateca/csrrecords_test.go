// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	etcdrollback "github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

type refusingRecords struct {
	typed.IssuedCertificateInterface
}

func (refusingRecords) Create(context.Context, *pkiv1alpha1.IssuedCertificate, metav1.CreateOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	return nil, etcdrollback.ErrWentBack
}

// etcd can go back after the signer's request has passed the filters.
func TestNoDirectRecordWithStaleCaches(t *testing.T) {
	t.Parallel()
	records := csrRecords{refusingRecords{}, &issuance.Config{}, func() bool { return true }}
	if _, err := records.Create(t.Context(), &pkiv1alpha1.IssuedCertificate{}, metav1.CreateOptions{}); !errors.Is(err, etcdrollback.ErrWentBack) {
		t.Errorf("got the error %v, want the refusal of the filters", err)
	}
}
