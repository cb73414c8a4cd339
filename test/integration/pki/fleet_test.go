// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// conditionalGet returns the status and the ETag of a response.
func conditionalGet(t *testing.T, config *rest.Config, path, tag string) (int, string) {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host+path, nil)
	require.NoError(t, err)
	request.Header.Set("If-None-Match", tag)
	response, err := client.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	return response.StatusCode, response.Header.Get("ETag")
}

func (s server) check(t *testing.T, check enrollauth.Check, tag string) (int, string) {
	t.Helper()
	return conditionalGet(t, rest.AnonymousClientConfig(s.config), enrollauth.CheckPath+"?"+check.Query().Encode(), tag)
}

func TestRenewalCheck(t *testing.T) {
	t.Parallel()
	s := connect(ts.StartProcess(t, t.TempDir(), "--crl-lifetime=8760h").Config)
	web := webOrder().with(func(o *order) { o.signer = servingSigner })
	m, other := s.enroll(t, web), s.enroll(t, web)
	plain := enrollauth.Check{Serial: m.serial(), Roots: []string{servingSigner}}
	withCRL := enrollauth.Check{Serial: m.serial(), Roots: plain.Roots, CRLs: plain.Roots}
	awaitChange := func(check enrollauth.Check, change func()) {
		t.Helper()
		_, tag := s.check(t, check, "")
		change()
		require.Eventually(t, func() error {
			code, _ := s.check(t, check, tag)
			return ts.DiffError(http.StatusOK, code)
		})
	}
	metric := func(pattern string) string {
		metrics, err := s.get(t, "/metrics")
		require.NoError(t, err)
		return fmt.Sprintf("%s", regexp.MustCompile(`(?m)^`+pattern+`.*$`).FindAll(metrics, -1))
	}

	// Controllers also read from etcd, and a tag that covers CRLs changes once a day. Scraping the metrics lists the grants.
	const checkedReads = `etcd_requests_total.*resource="(certificate|cluster|issued)`
	require.Eventually(t, func() error {
		_, tag := s.check(t, withCRL, "")
		reads := metric(checkedReads)
		for range 10 {
			if code, _ := s.check(t, withCRL, tag); code != http.StatusNotModified {
				return fmt.Errorf("got status %d without a change", code)
			}
		}
		return ts.DiffError(reads, metric(checkedReads))
	})
	awaitChange(withCRL, func() { s.mustRevoke(t, other.credential) })
	awaitChange(plain, func() {
		s.patchAuthority(t, "pinnace-serving", rotateNow, s.awaitKeys(t, "pinnace-serving", active)[0].ID)
	})
	s.mustRevoke(t, m.credential)
	if code, _ := s.check(t, plain, ""); code != http.StatusGone {
		t.Errorf("got status %d for a revoked certificate, want 410", code)
	}

	const crl = "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/pinnace-client/crl"
	require.Eventually(t, func() error {
		_, tag := conditionalGet(t, s.config, crl, "")
		code, _ := conditionalGet(t, s.config, crl, tag)
		return ts.DiffError(http.StatusNotModified, code)
	})
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), other.serial(), metav1.DeleteOptions{}))
	require.Eventually(t, func() error {
		const count = `apiserver_resource_objects{group="pki.pinnace.dev",resource="issuedcertificates"}`
		return ts.DiffError("["+count+" 1]", metric(regexp.QuoteMeta(count)))
	})
}

func TestRenewalGracePeriod(t *testing.T) {
	t.Parallel()
	startWithGrace := func(period string) (server, string) {
		dir := t.TempDir()
		signers := signersFlag(t, "signers: [{signerName: "+loginSigner+", authority: pinnace, renewalGracePeriod: "+period+"}]")
		return start(t, &envtest.Environment{DataDir: dir, Args: []string{signers}}), dir
	}
	s, dir := startWithGrace("30s")
	expired, _ := expiredAncestor(t, s, dir)
	s.wantNoRenewal(t, expired, http.StatusUnauthorized, "expired at")

	s, dir = startWithGrace("7d")
	expired, _ = expiredAncestor(t, s, dir)
	require.NoError(t, s.withCredential(s.mustRenew(t, expired).credential).login(t.Context()))
	for _, reason := range []pkiv1alpha1.RevocationReason{pkiv1alpha1.ReasonUnspecified, pkiv1alpha1.ReasonKeyCompromise} {
		expired, later := expiredAncestor(t, s, dir)
		_, err := s.revoke(t, spec{SerialNumber: later.serial(), Reason: reason})
		require.NoError(t, err)
		s.wantNoRenewal(t, expired, http.StatusUnauthorized, "revoked")
	}

	// The revocation of an expired certificate can be deleted.
	expired, later := expiredAncestor(t, s, dir)
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), later.serial(), metav1.DeleteOptions{}))
	revocation := s.mustRevoke(t, expired.credential)
	require.NoError(t, s.pki.CertificateRevocations().Delete(t.Context(), revocation.Name, metav1.DeleteOptions{}))
	for range 20 {
		s.wantNoRenewal(t, expired, http.StatusUnauthorized, "revoked")
	}
}

func TestRenewalIsOneRequestOnOneConnection(t *testing.T) {
	t.Parallel()
	s, name := startRestorableServer(t), filepath.Join(t.TempDir(), "web")
	for _, authority := range []string{"pinnace", "pinnace-serving", "pinnace-client", "pinnace-peer"} {
		s.awaitKeys(t, authority, active)
	}
	link := startLink(t, strings.TrimPrefix(s.config.Host, "https://"))
	machine := func(script string) (string, error) {
		command := exec.CommandContext(t.Context(), "sh", "-c", `pinnace() { "$0" "$@"; }; `+script, ts.Binary(t))
		command.Env = []string{"HOME=" + filepath.Dir(name)}
		output, err := command.CombinedOutput()
		return string(output), err
	}
	printed := s.succeeds(t, "token create --dns=web.test --path="+name+" --server=https://"+link.Addr().String())
	require.NoError(t, errorOf(machine(regexp.MustCompile(`(?m)^.*pinnace certificate enroll.*$`).FindString(printed))))

	count := func(pattern string) (sum int) {
		metrics, err := s.get(t, "/metrics")
		require.NoError(t, err)
		for _, match := range regexp.MustCompile(`(?m)^`+pattern+`.* (\d+)$`).FindAllStringSubmatch(string(metrics), -1) {
			n, _ := strconv.Atoi(match[1])
			sum += n
		}
		return sum
	}
	costs := func() [3]int {
		return [3]int{
			int(link.connections.Load()), count(`apiserver_request_total.*resource="(?:certificateissuances|issuedcertificates)"`),
			count(`etcd_requests_total.*operation="get",resource="issuedcertificates"`),
		}
	}
	for _, flags := range []string{"", " --new-key"} {
		before := costs()
		require.NoError(t, errorOf(machine("pinnace certificate renew --force "+name+flags)))
		require.Eventually(t, func() error { return ts.DiffError([3]int{before[0] + 1, before[1] + 1, before[2] + 1}, costs()) })
	}

	s.succeeds(t, "ca rotate pinnace-serving")
	require.NoError(t, errorOf(machine("pinnace certificate renew --force "+name)))
	require.NoError(t, ts.DiffError(2, strings.Count(string(readFile(t, name+"-ca.crt")), "BEGIN")))
	// The check does not cover this, so the renewal itself must. No other record has the new key.
	require.NoError(t, errorOf(machine("pinnace certificate renew --force --new-key "+name)))
	serial := newCredential(t, readFile(t, name+".crt"), nil).serial()
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), serial, metav1.DeleteOptions{}))
	output, _ := machine("pinnace certificate renew --force " + name)
	wantMessages(t, output, "has no record", "get a new token")
}
