// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// fakeServer serves discovery for the given API groups. The group certificates.down.test is unavailable, and the group
// certificates.other.test has no CSRs. Those in crd.test, and pki.pinnace.dev if they are present, come from CRDs.
func fakeServer(t *testing.T, groups string, others http.HandlerFunc) *rest.Config {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch path := r.URL.Path; {
		case path == "/apis":
			var list metav1.APIGroupList
			for name := range strings.FieldsSeq(groups) {
				list.Groups = append(list.Groups, metav1.APIGroup{Name: name})
			}
			_ = json.NewEncoder(w).Encode(list)
		case strings.Contains(path, "down.test"):
			w.WriteHeader(http.StatusServiceUnavailable)
		case strings.Contains(path, "other.test"):
			fmt.Fprint(w, `{"resources": [{"name": "widgets"}]}`)
		case strings.Contains(path, "crd.test"), strings.Contains(groups, "crd.test") && strings.Contains(path, "pinnace.dev"):
			fmt.Fprint(w, `{"resources": [{"name": "certificatesigningrequests"}, {"name": "certificateauthorities"}]}`)
		case path == "/api/v1":
			fmt.Fprint(w, `{"resources": [{"name": "services"}]}`)
		case strings.HasSuffix(path, "/v1"), strings.HasSuffix(path, "/v1alpha1"):
			fmt.Fprint(w, `{"resources": [{"name": "certificatesigningrequests/approval"}, {"name": "certificateauthorities/crl"}]}`)
		default:
			others(w, r)
		}
	}))
	// Closing any httptest server closes the idle connections of http.DefaultTransport, which can fail an empty response in a parallel test.
	server.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL}
}

func TestGroupSelection(t *testing.T) {
	t.Parallel()
	const (
		native    = "certificates.k8s.io"
		renamed   = "certificates.pinnace.dev"
		ambiguous = "ambiguous"
	)
	type choice struct{ Login, Custom, PKI string }
	for name, test := range map[string]struct {
		groups, only string
		want         choice
	}{
		"standalone or takeover": {groups: "pki.pinnace.dev", want: choice{native, native, "pki.pinnace.dev"}},
		"no Pinnace":             {groups: "certificates.other.test", want: choice{native, native, ""}},
		"renamed":                {groups: renamed + " pki.pinnace.dev", want: choice{native, renamed, "pki.pinnace.dev"}},
		"renamed, native chosen": {groups: renamed + " pki.pinnace.dev", only: native, want: choice{native, native, ""}},
		"renamed and down":       {groups: "certificates.down.test pki.down.test", want: choice{native, "certificates.down.test", "pki.down.test"}},
		"takeover and renamed":   {groups: "pki.pinnace.dev certificates.a.test pki.a.test", want: choice{native, ambiguous, ambiguous}},
		"renamed, and CRDs": {
			groups: "certificates.a.test pki.a.test certificates.crd.test pki.crd.test pki.pinnace.dev",
			want:   choice{native, "certificates.a.test", "pki.a.test"},
		},
		"only CRDs": {groups: "certificates.crd.test pki.crd.test pki.pinnace.dev " + renamed, want: choice{native, native, ""}},
		"two renamed, one chosen": {
			groups: renamed + " pki.pinnace.dev certificates.a.test pki.a.test", only: "certificates.a.test",
			want: choice{"certificates.a.test", "certificates.a.test", "pki.a.test"},
		},
	} {
		client, err := New(t.Context(), fakeServer(t, "apiregistration.k8s.io "+native+" "+test.groups, nil), test.only, t.Logf)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		groupFor := func(signer string) string {
			if group, err := client.GroupFor(signer); err == nil {
				return group.Name
			}
			return ambiguous
		}
		got := choice{Login: groupFor("kubernetes.io/kube-apiserver-client"), Custom: groupFor("example.com/a")}
		if pki, err := client.PKI(); err == nil {
			got.PKI = strings.Split(pki.RESTClient().Get().URL().Path, "/")[2]
		} else if errors.Is(err, ErrAmbiguous) && strings.Contains(err.Error(), "--api-group") {
			got.PKI = ambiguous
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestFindCSRDoesNotGuessWhileAGroupIsDown(t *testing.T) {
	t.Parallel()
	config := fakeServer(t, "apiregistration.k8s.io certificates.k8s.io certificates.down.test", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"metadata": {"name": "web"}}`)
	})
	client, err := New(t.Context(), config, "", t.Logf)
	require.NoError(t, err)
	if _, _, err := client.FindCSR(t.Context(), "web"); err == nil || !strings.Contains(err.Error(), "in certificates.down.test") {
		t.Errorf("got error %v, want one that names certificates.down.test", err)
	}
}

func TestEachRecordSurvivesCompaction(t *testing.T) {
	t.Parallel()
	config := fakeServer(t, "certificates.k8s.io pki.pinnace.dev", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("limit") == "" {
			t.Error("the list has no limit")
		}
		switch r.FormValue("continue") {
		case "":
			fmt.Fprint(w, `{"metadata": {"continue": "old"}, "items": [{"metadata": {"name": "a"}}]}`)
		case "old":
			w.WriteHeader(http.StatusGone)
			fmt.Fprint(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "Expired", "code": 410, "metadata": {"continue": "new"}}`)
		default:
			fmt.Fprint(w, `{"items": [{"metadata": {"name": "b"}}]}`)
		}
	})
	client, err := New(t.Context(), config, "", t.Logf)
	require.NoError(t, err)
	var names string
	err = EachRecord(t.Context(), client.groups[0].pki, Filter{}, time.Now(), func(record *pkiv1alpha1.IssuedCertificate) error {
		names += record.Name
		return nil
	})
	if err != nil || names != "ab" {
		t.Errorf("visited %q, want ab: %v", names, err)
	}
}

func TestFilter(t *testing.T) {
	t.Parallel()
	now := time.Now()
	record := &pkiv1alpha1.IssuedCertificate{
		CreationTimestamp: metav1.NewTime(now.Add(-2 * time.Hour)),
		Spec: pkiv1alpha1.IssuedCertificateSpec{
			SignerName: "example.com/a", Requester: "ada", Subject: "CN=Web", SubjectAltNames: []string{"DNS:www.test"}, NotAfter: metav1.NewTime(now.Add(2 * time.Hour)),
		},
	}
	for filter, want := range map[*Filter]bool{
		{}: true, {Signer: "example.com/a"}: true, {Signer: "example.com/*"}: true, {Signer: "example.com/b"}: false,
		{Requester: "ada"}: true, {Requester: "ad"}: false, {Name: "web"}: true, {Name: "WWW."}: true, {Name: "mail"}: false,
		{State: pkiv1alpha1.StateValid}: true, {State: pkiv1alpha1.StateExpired}: false,
		{Since: 3 * time.Hour}: true, {Since: time.Hour}: false, {ExpiresWithin: 3 * time.Hour}: true, {ExpiresWithin: time.Hour}: false,
	} {
		if got := filter.matches(record, now); got != want {
			t.Errorf("%+v matches: %t, want %t", filter, got, want)
		}
	}
	if (Filter{ExpiresWithin: time.Hour}).matches(record, now.Add(3*time.Hour)) {
		t.Error("an expired certificate matches ExpiresWithin")
	}
}

func TestForbiddenBundlesAreMissing(t *testing.T) {
	t.Parallel()
	config := fakeServer(t, "certificates.k8s.io", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	client, err := New(t.Context(), config, "", t.Logf)
	require.NoError(t, err)
	bundles, err := client.groups[0].Bundles(t.Context())
	if err != nil || !strings.Contains(bundles.Missing("example.com/a").Error(), "cannot be read") {
		t.Errorf("got %+v, %v; want no error, and bundles that are reported as unreadable", bundles, err)
	}
}
