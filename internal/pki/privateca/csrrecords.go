// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// csrRecords is the client with which a CSR's /status endpoint creates records.
type csrRecords struct {
	typed.IssuedCertificateInterface
	// direct, if set, replaces the request, whose encoding, filters and field tracking cost as much as the write itself.
	direct *issuance.Config
	// stale reports whether the HTTP filters would refuse the request.
	stale func() bool
}

// Create implements typed.IssuedCertificateInterface.
func (c *csrRecords) Create(
	caller context.Context, record *pkiv1alpha1.IssuedCertificate, options metav1.CreateOptions,
) (*pkiv1alpha1.IssuedCertificate, error) {
	if c.direct == nil || c.stale() {
		return c.IssuedCertificateInterface.Create(caller, record, options)
	}
	// With the caller's values, admission's warnings would reach the signer, and a full database would take this for a write to /status.
	ctx, cancel := context.WithCancel(context.Background()) //nolint:forbidigo // only the cancellation may carry over
	defer cancel()
	defer context.AfterFunc(caller, cancel)()
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true, Verb: "create", APIGroup: c.direct.Group, APIVersion: pkiv1alpha1.GroupVersion.Version, Resource: etcdkeys.Records,
	})
	return c.direct.CreateRecord(requestctx.WithServerUser(ctx), record, options)
}
