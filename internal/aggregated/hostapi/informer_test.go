// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	admissionregistrationclient "k8s.io/client-go/kubernetes/typed/admissionregistration/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	policies     = "mutatingadmissionpolicies"
	oldDiscovery = `{"kind": "APIResourceList", "apiVersion": "v1", "resources": [{"name": "validatingadmissionpolicies"}]}`
	policyList   = `{"kind": "MutatingAdmissionPolicyList", "apiVersion": "admissionregistration.k8s.io/v1",
		"metadata": {"resourceVersion": "7"}, "items": [{"metadata": {"name": "labels"}}]}`
)

func newTestResource(t *testing.T, respond func(r *http.Request) (code int, body string)) *optionalResource {
	t.Helper()
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code, body := respond(r)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(host.Close)
	return &optionalResource{
		client:          admissionregistrationclient.NewForConfigOrDie(&rest.Config{Host: host.URL}).RESTClient(),
		resource:        admissionregistrationv1.SchemeGroupVersion.WithResource(policies),
		recheckInterval: time.Millisecond,
	}
}

func TestDiscoveryErrorIsNotAbsence(t *testing.T) {
	for _, response := range []struct {
		code int
		body string
	}{
		{http.StatusUnauthorized, ""}, {http.StatusForbidden, ""}, {http.StatusNotFound, ""}, {http.StatusServiceUnavailable, oldDiscovery},
		{http.StatusOK, ""}, {http.StatusOK, "{}"}, {http.StatusOK, "<html>"}, {http.StatusOK, oldDiscovery[:70]},
	} {
		resource := newTestResource(t, func(*http.Request) (int, string) { return response.code, response.body })
		if list, err := resource.list(t.Context(), metav1.ListOptions{}); err == nil {
			t.Errorf("discovery response %v: got the list %v, want an error", response, list)
		}
	}
}

func TestInformerFollowsHostUpgrade(t *testing.T) {
	var upgraded atomic.Bool
	resource := newTestResource(t, func(r *http.Request) (int, string) {
		switch discovery := path.Base(r.URL.Path) == "v1"; {
		case discovery && upgraded.Load():
			return http.StatusOK, strings.Replace(oldDiscovery, "validating", "mutating", 1)
		case discovery:
			return http.StatusOK, oldDiscovery
		case !upgraded.Load():
			return http.StatusNotFound, ""
		case r.URL.Query().Has("watch"):
			<-r.Context().Done()
		}
		return http.StatusOK, policyList
	})
	informer := resource.newInformer(&admissionregistrationv1.MutatingAdmissionPolicy{}, 0)
	go informer.RunWithContext(t.Context())
	awaitKeys := func(want []string) {
		t.Helper()
		require.Poll(t, func() string {
			if !informer.HasSynced() {
				return "the informer has not synced"
			}
			return cmp.Diff(want, informer.GetStore().ListKeys())
		})
	}
	awaitKeys([]string{})
	upgraded.Store(true)
	awaitKeys([]string{"labels"})

	upgraded.Store(false)
	if list, err := resource.list(t.Context(), metav1.ListOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("list from an older replica = %v, %v; want NotFound, so that the informer keeps its cache", list, err)
	}
}
