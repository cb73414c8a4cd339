// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// fakeAuthority serves the CA "web" with the keys "old" and "current". It acts on each update immediately.
func fakeAuthority(t *testing.T, generated bool) *Authorities {
	var mu sync.Mutex
	var ca pkiv1alpha1.CertificateAuthority
	ca.Name, ca.Status.Generated = "web", generated
	ca.Status.Keys = []pkiv1alpha1.AuthorityKey{{ID: "old", Phase: pkiv1alpha1.KeyRetiring}, {ID: "current", Phase: pkiv1alpha1.KeyActive}}
	config := fakeServer(t, "certificates.k8s.io pki.pinnace.dev", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if r.Method == http.MethodPut {
			ca = pkiv1alpha1.CertificateAuthority{}
			_ = json.NewDecoder(r.Body).Decode(&ca)
			ca.Status.Keys = slices.DeleteFunc(ca.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool {
				return slices.Contains(slices.Concat(ca.Spec.RetireKeyIDs, ca.Spec.ReplaceKeyIDs), key.ID)
			})
			if len(ca.Status.Keys) == 0 {
				ca.Status.Keys = []pkiv1alpha1.AuthorityKey{{ID: "new", Phase: pkiv1alpha1.KeyActive}}
			} else if ca.Spec.RotateKeyID == "current" {
				ca.Status.Keys = append(ca.Status.Keys, pkiv1alpha1.AuthorityKey{ID: "new", Phase: pkiv1alpha1.KeyPending})
			}
		}
		_ = json.NewEncoder(w).Encode(ca)
	})
	client, err := New(t.Context(), config, "", t.Logf)
	require.NoError(t, err)
	authorities, err := client.Authorities()
	require.NoError(t, err)
	return &authorities
}

func TestKeyChanges(t *testing.T) {
	t.Parallel()
	check := func(what string, ca *pkiv1alpha1.CertificateAuthority, err error, want ...string) {
		t.Helper()
		require.NoError(t, err)
		var got []string
		for _, key := range ca.Status.Keys {
			got = append(got, fmt.Sprintf("%s %s", key.ID, key.Phase))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("keys after %s (-want +got):\n%s", what, diff)
		}
	}
	a := fakeAuthority(t, true)
	plan, err := a.PlanRetirement(t.Context(), "web")
	check("PlanRetirement", plan.CertificateAuthority, err, "old Retiring", "current Active")
	removal, _, err := a.Retire(t.Context(), plan)
	check("Retire", removal.CertificateAuthority, err, "current Active")
	ca, err := a.Rotate(t.Context(), "web", nil)
	check("Rotate", ca, err, "current Active", "new Pending")
	if _, err := a.PlanRetirement(t.Context(), "web"); err == nil || !strings.Contains(err.Error(), "still signs") {
		t.Errorf("PlanRetirement returned %v, want an error that the old key still signs", err)
	}

	a = fakeAuthority(t, true)
	ca, err = a.Refresh(t.Context(), "web")
	check("Refresh", ca, err, "old Retiring", "current Active")
	removals := []Removal{PlanReplacement(ca, false)}
	require.NoError(t, a.Replace(t.Context(), removals))
	removal, err = a.AwaitRemoval(t.Context(), removals[0])
	check("Replace", removal.CertificateAuthority, err, "new Active")

	if _, err := fakeAuthority(t, false).Rotate(t.Context(), "web", nil); err == nil || !strings.Contains(err.Error(), "pinnace ca csr web") {
		t.Errorf("Rotate returned %v, want the advice to request a certificate", err)
	}
}

// stalledServer never responds.
type stalledServer struct{}

func (stalledServer) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

func TestCutOffGivesUpOnASlowServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pki, err := pkiclient.New(&rest.Config{Host: "https://server.test", Transport: stalledServer{}}, pkiv1alpha1.GroupName)
		require.NoError(t, err)
		messages := make(chan string, 1)
		a := Authorities{client: &Client{}, pki: pki, report: func(format string, args ...any) { messages <- fmt.Sprintf(format, args...) }}
		limited, cancel := context.WithTimeoutCause(t.Context(), time.Minute, errors.New("timed out"))
		defer cancel()
		_, err = a.CutOff(limited, Removal{Removed: []pkiv1alpha1.AuthorityKey{{ID: "old"}}})
		if err == nil || err.Error() != "timed out" {
			t.Errorf("got %v, want the cause of the timeout", err)
		}
		if got := <-messages; !strings.Contains(got, "list the certificate records") {
			t.Errorf("the progress message is %q", got)
		}
	})
}
