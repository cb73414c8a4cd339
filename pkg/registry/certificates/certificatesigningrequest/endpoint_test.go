// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/klog/v2"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

// now returns the time of the strategies' fake clock. A synctest bubble starts at the same time, so upstream code that calls
// time.Now gets the same result.
func now() time.Time { return time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC) }

// newEndpoint returns the endpoint of a subresource, or the main endpoint for "".
func newEndpoint(t *testing.T, subresource string) strategytest.Strategy {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, certificates.Install(scheme, certificatesv1.SchemeGroupVersion))
	clock := clocktesting.NewFakePassiveClock(now())
	main := certificatesigningrequest.NewStrategy()
	switch subresource {
	case "status":
		return strategytest.Adapt(scheme, false, certificatesigningrequest.NewStatusStrategy(main, clock))
	case "approval":
		return strategytest.Adapt(scheme, false, certificatesigningrequest.NewApprovalStrategy(main, clock))
	}
	return strategytest.Adapt(scheme, false, main)
}

// requestContext returns the context for a request to a subresource, or to the main endpoint if the subresource is "". The
// requestor may be nil. The context discards logs about mismatches between declarative and hand-written validation.
func requestContext(ctx context.Context, subresource string, requestor user.Info) context.Context {
	ctx = klog.NewContext(ctx, klog.Logger{})
	ctx = genericapirequest.WithNamespace(ctx, metav1.NamespaceNone)
	ctx = genericapirequest.WithRequestInfo(ctx, &genericapirequest.RequestInfo{
		IsResourceRequest: true, APIGroup: "certificates.k8s.io", APIVersion: "v1", Resource: "certificatesigningrequests", Subresource: subresource,
	})
	if requestor != nil {
		ctx = genericapirequest.WithUser(ctx, requestor)
	}
	return ctx
}

// causes returns the "field: message" pairs of a validation error, or nil if err is nil.
func causes(t *testing.T, err error) []string {
	t.Helper()
	if err == nil {
		return nil
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) || !apierrors.IsInvalid(err) {
		t.Fatalf("got %v, want a validation error", err)
	}
	var texts []string
	for _, cause := range status.Status().Details.Causes {
		texts = append(texts, cause.Field+": "+cause.Message)
	}
	return texts
}
