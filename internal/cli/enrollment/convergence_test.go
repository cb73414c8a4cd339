// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	cryptorand "crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

var convergenceSeeds = flag.Uint64("convergence-seeds", 4, "the number of random histories in TestRenewalConverges")

// TestRenewalConverges plays random histories of a machine and its server. After each run that succeeds, and whenever
// --watch has had time, the files must be current and the services must have loaded them, unless the command has said
// why not. Once all faults are fixed, no reason is accepted.
func TestRenewalConverges(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"certificate", "kubeconfig"} {
		for seed := range *convergenceSeeds {
			withServer(t, fmt.Sprint(kind, "/", seed), func(t *testing.T, s *fakeServer) {
				m := newModel(s, seed, kind == "kubeconfig")
				m.hasCheck, m.checkInterval = seed%4 != 3, 20*time.Second
				defer m.stopWatch()
				for range 50 {
					m.step()
				}
				m.heal()
			})
		}
	}
}

// Faults are HTTP status codes, or one of these.
const (
	noFault     = 0
	unreachable = 1
	silent      = 2
)

const modelLifetime = 90 * time.Minute

var modelExtras = []string{"--pem", "--crl", "--peer-signer=" + DefaultSigner}

// model is a machine with two services, whose reload commands are their names.
type model struct {
	*fakeServer
	random     *rand.Rand
	kubeconfig string
	watcher    *process
	// hasCheck is false behind a proxy that does not pass the check on.
	hasCheck      bool
	checkInterval time.Duration

	// lock guards the following fields.
	lock sync.Mutex
	// cas are the keys of the server's CA, oldest first.
	cas         []certs.CA
	revocations int
	fault       int
	retryAfter  string
	// requests holds the last element of each request's path.
	requests    []string
	reloadFails bool
	reloadTime  time.Duration
	// busyUntil is when the last reload ends.
	busyUntil time.Time
	// loaded maps a service to the files as it last read them.
	loaded map[string]string
}

// process is one invocation of renew.
type process struct {
	*model
	services []string
	cancel   context.CancelFunc
	exited   chan error
	// stepsLeft counts down with each request, and before and after each reload. At zero the process is killed.
	stepsLeft int
	output    []string
	// beforeIssuance, if set, runs when the request for a certificate arrives.
	beforeIssuance func()
}

func newModel(s *fakeServer, seed uint64, kubeconfig bool) *model {
	m := &model{fakeServer: s, random: rand.New(rand.NewPCG(seed, 0)), cas: []certs.CA{s.ca}}
	s.direct, s.tamper = true, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(modelLifetime) }
	request := s.request()
	request.Extras = parseExtras(s.t, modelExtras...)
	_, err := request.Run(s.t.Context(), func(ctx context.Context) (*caclient.Client, error) {
		return caclient.New(ctx, (&process{model: m, stepsLeft: -1}).config(), "", s.report)
	})
	require.NoError(s.t, err)
	if kubeconfig {
		m.kubeconfig = string(s.files) + ".kubeconfig"
		user := &clientcmdapi.AuthInfo{ClientKeyData: m.read(s.files.Key())}
		user.ClientCertificateData = m.read(s.files.Certificate())
		config := User{Name: "ada"}.kubeconfig("test", &clientcmdapi.Cluster{Server: "https://server.test"}, user)
		require.NoError(s.t, clientcmd.WriteToFile(*config, m.kubeconfig))
	}
	m.loaded = map[string]string{"nginx": m.snapshot(), "haproxy": m.snapshot()}
	return m
}

func parseExtras(t *testing.T, args ...string) Extras {
	var extras Extras
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	extras.AddFlags(flags)
	require.NoError(t, flags.Parse(args))
	return extras
}

func (m *model) locked(change func()) {
	m.lock.Lock()
	defer m.lock.Unlock()
	change()
}

func pick[T any](m *model, choices ...T) T { return choices[m.random.IntN(len(choices))] }

func (m *model) step() {
	synctest.Wait()
	// Nothing can renew an expired certificate, so the administrator steps in before that.
	if time.Until(m.certificate().NotAfter) < modelLifetime/5 {
		m.heal()
	}
	action := pick(m, "run", "run", "run", "killed run", "watch", "watch", "kill watch", "lose state", "lose file",
		"revoke", "revoke", "rotate", "rotate", "fault", "fix server", "service", "pause", "pause", "wait", "wait")
	m.t.Log(time.Now().Format(time.TimeOnly), action)
	switch action {
	case "run", "killed run":
		p := &process{model: m, services: pick(m, nil, nil, []string{"nginx"}, []string{"haproxy"}), stepsLeft: -1}
		if action == "killed run" {
			p.stepsLeft = 1 + m.random.IntN(25)
		}
		renewal := p.renewal(pick(m, false, true))
		renewal.Force, renewal.Key.New = pick(m, false, true), m.kubeconfig == "" && pick(m, false, false, true)
		if p.run(renewal) == nil && p.stepsLeft != 0 {
			p.wantCurrent(p.output)
		}
	case "watch":
		m.startWatch()
	case "kill watch":
		m.stopWatch()
	case "lose state":
		names, _ := filepath.Glob(filepath.Join(filepath.Dir(string(m.files)), pick(m, ".*.state", ".*.reload*")))
		for _, name := range names {
			require.NoError(m.t, os.Remove(name))
		}
		// A lost selection is reported only for files that exist.
		for _, name := range m.paths() {
			if m.read(name) == nil {
				m.heal()
			}
		}
	case "lose file":
		if m.files.Extras().PEM {
			require.NoError(m.t, os.RemoveAll(pick(m, m.files.Roots(), m.files.PEM(), m.files.CRL(), m.files.PeerCRL())))
		}
	case "revoke":
		m.locked(func() { m.revocations++ })
	case "rotate":
		m.rotate()
	case "fault":
		m.locked(func() { m.fault = pick(m, unreachable, silent, 401, 403, 404, 429, 500, 503) })
	case "fix server":
		m.locked(func() { m.fault = noFault })
	case "service":
		m.locked(func() { m.reloadFails, m.reloadTime = pick(m, false, false, true), pick(m, 0, 10*time.Second) })
	case "pause":
		time.Sleep(time.Duration(m.random.IntN(70)) * time.Second)
	case "wait":
		m.awaitWatch(true)
	}
}

// heal fixes every fault as the manual says, and checks that --watch then converges.
func (m *model) heal() {
	m.t.Log(time.Now().Format(time.TimeOnly), "heal")
	m.locked(func() { m.fault, m.reloadFails = noFault, false })
	p := &process{model: m, stepsLeft: -1}
	renewal := p.renewal(true)
	if m.kubeconfig == "" && !m.files.Extras().PEM {
		// These files may be for an earlier key or root, in which case they are not overwritten.
		for _, name := range m.paths()[2:] {
			require.NoError(m.t, os.RemoveAll(name))
		}
		renewal.Extras = parseExtras(m.t, modelExtras...)
	}
	require.NoError(m.t, p.run(renewal))
	m.startWatch()
	m.awaitWatch(false)
}

// rotate takes the next step of a rotation: it publishes a key, activates that, or retires the previous one.
func (m *model) rotate() {
	m.locked(func() {
		switch {
		case len(m.cas) == 1:
			m.created++
			m.cas = append(m.cas, newCA(m.t, fmt.Sprint("web-ca-", m.created+1)))
		case m.ca.Root().Equal(m.cas[0].Root()):
			m.update(func() { m.ca = m.cas[1] })
		case m.certificate().CheckSignatureFrom(m.ca.Root()) == nil:
			m.cas = m.cas[1:]
		}
		var roots []*x509.Certificate
		for _, ca := range m.cas {
			roots = append(roots, ca.Root())
		}
		m.publish(roots...)
	})
}

func (m *model) startWatch() {
	if m.watcher != nil {
		return
	}
	ctx, cancel := context.WithCancel(m.t.Context())
	p := &process{model: m, services: []string{"nginx", "haproxy"}, stepsLeft: -1}
	m.watcher, p.cancel, p.exited = p, cancel, make(chan error, 1)
	// Without the server's address, --watch rightly fails at startup.
	renewal, steps := p.steps(p.renewal(m.files.Server().URL == "" || pick(m, false, true)))
	go func() { p.exited <- renewal.watch(ctx, steps, func(Result) {}) }()
	synctest.Wait()
}

func (m *model) stopWatch() {
	if p := m.watcher; p != nil {
		m.locked(func() { p.stepsLeft = 0 })
		p.cancel()
		if err := <-p.exited; err != nil && !errors.Is(err, caclient.ErrNoConfig) {
			m.t.Errorf("--watch gave up: %v", err)
		}
		m.watcher = nil
	}
}

func (m *model) awaitWatch(acceptReasons bool) {
	p := m.watcher
	var before int
	if p != nil {
		m.locked(func() { before = len(p.output) })
	}
	time.Sleep(recheckPeriod + time.Minute)
	synctest.Wait()
	if p == nil {
		return
	}
	if len(p.exited) > 0 {
		m.stopWatch() // it was started during a fault, and the state was lost before its first success
		return
	}
	isRetry := func(line string) bool { return strings.HasPrefix(line, "Retrying in") }
	var output []string
	var hasCause bool
	m.locked(func() {
		output, hasCause = slices.Clone(p.output), m.fault != noFault || m.reloadFails || m.files.Server().URL == ""
	})
	switch {
	case !acceptReasons:
		p.wantCurrent(nil)
	case !hasCause || !slices.ContainsFunc(output[before:], isRetry):
		p.wantCurrent(output)
	}
}

func (p *process) config() *rest.Config {
	return &rest.Config{Host: "https://server.test", Transport: p, QPS: -1}
}

// renewal returns the command. withAddress adds the flags that replace the address in a lost state file.
func (p *process) renewal(withAddress bool) *Renewal {
	renewal := &Renewal{Program: "pinnace", Report: p.report, Files: p.files}
	renewal.CheckInterval = p.checkInterval
	renewal.ReloadCommands, renewal.Reload = p.services, p.reload
	renewal.Locate = func(saved caclient.Address) (*rest.Config, bool, error) {
		if saved.URL == "" && !withAddress {
			return nil, true, nil
		}
		return p.config(), false, nil
	}
	return renewal
}

func (p *process) steps(renewal *Renewal) (*renewer, target) {
	if p.kubeconfig == "" {
		noLogin := func(context.Context) (*caclient.Client, error) { return nil, caclient.ErrNoConfig }
		r := &renewer{Renewal: *renewal}
		return r, fileTarget{r, noLogin}
	}
	k := (&KubeconfigRenewal{Renewal: *renewal, Path: p.kubeconfig}).newTarget()
	return k.renewer, inMemoryKubeconfig{k, p}
}

type inMemoryKubeconfig struct {
	*kubeconfigTarget
	transport http.RoundTripper
}

func (k inMemoryKubeconfig) readServer(ctx context.Context, state *renewalState) error {
	k.config.Transport, k.config.QPS = k.transport, -1
	return k.kubeconfigTarget.readServer(ctx, state)
}

func (p *process) run(renewal *Renewal) error {
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	renewer, steps := p.steps(renewal)
	_, err := renewer.run(ctx, steps)
	if err != nil {
		p.report("error: %v", err)
	}
	return err
}

func (p *process) report(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if strings.Contains(line, "new token") {
		p.t.Errorf("the certificate is valid, but the command advises a new token: %s", line)
	}
	p.locked(func() { p.output = append(p.output, line) })
}

var errKilled = errors.New("killed")

// survives counts a step. The caller must hold the lock.
func (p *process) survives() bool {
	if p.stepsLeft > 0 {
		p.stepsLeft--
	}
	return p.stepsLeft != 0
}

func (p *process) reload(service string) (err error) {
	var duration time.Duration
	p.locked(func() {
		if !p.survives() || p.reloadFails {
			err = errors.New("no reload")
			return
		}
		p.loaded[service], duration = p.snapshot(), p.reloadTime
		if !p.survives() {
			err = errKilled
		}
		if end := time.Now().Add(duration); end.After(p.busyUntil) {
			p.busyUntil = end
		}
	})
	time.Sleep(duration)
	return err
}

func (p *process) RoundTrip(r *http.Request) (*http.Response, error) {
	if path.Base(r.URL.Path) == "certificateissuances" {
		var hook func()
		p.locked(func() { hook, p.beforeIssuance = p.beforeIssuance, nil })
		if hook != nil {
			hook()
		}
	}
	recorder := httptest.NewRecorder()
	recorder.Header().Set("Content-Type", "application/json")
	var fault int
	var body []byte
	p.locked(func() {
		fault = p.fault
		if !p.survives() {
			fault = unreachable
		}
		body, p.requests = p.serveCA(r), append(p.requests, path.Base(r.URL.Path))
		recorder.Header().Set("Retry-After", p.retryAfter)
		if fault == noFault && r.URL.Path == enrollauth.CheckPath && p.hasCheck {
			fault = p.serveCheck(recorder.Header(), r)
		}
	})
	switch {
	case fault == unreachable:
		return nil, errors.New("connection refused")
	case fault == silent:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case fault != noFault:
		recorder.WriteHeader(fault)
	case body == nil:
		return p.fakeServer.RoundTrip(r)
	}
	_, _ = recorder.Write(body)
	return recorder.Result(), nil
}

// CancelRequest keeps client-go from logging that it cannot cancel a request.
func (*process) CancelRequest(*http.Request) {}

// serveCheck returns the status of a renewal check.
func (m *model) serveCheck(header http.Header, r *http.Request) int {
	state := fmt.Append(nil, m.ca.Root().Subject, m.cas[0].Root().Subject, len(m.cas))
	if len(enrollauth.ParseCheck(r.URL.Query()).CRLs) > 0 {
		state = fmt.Append(state, "/", m.revocations)
	}
	header.Set("ETag", certs.Hash(state))
	if r.Header.Get("If-None-Match") == header.Get("ETag") {
		return http.StatusNotModified
	}
	return http.StatusOK
}

// serveCA returns the response to a request for the CA or its CRLs, and nil for other requests.
func (m *model) serveCA(r *http.Request) (body []byte) {
	authority := pkiv1alpha1.CertificateAuthority{Name: "web"}
	authority.Status.SignerNames = []string{DefaultSigner}
	phase := pkiv1alpha1.KeyRetiring
	for _, ca := range m.cas {
		key := pkiv1alpha1.AuthorityKey{ID: certs.KeyID(ca.Root()), Subject: ca.Root().Subject.String(), Phase: phase}
		key.Root = string(userfile.EncodeCertificates(ca.Root()))
		if ca.Root().Equal(m.ca.Root()) {
			key.Phase, phase = pkiv1alpha1.KeyActive, pkiv1alpha1.KeyPending
		}
		authority.Status.Keys = append(authority.Status.Keys, key)
	}
	var err error
	switch path.Base(r.URL.Path) {
	case "certificateauthorities":
		body, err = json.Marshal(pkiv1alpha1.CertificateAuthorityList{Items: []pkiv1alpha1.CertificateAuthority{authority}})
	case "web":
		body, err = json.Marshal(authority)
	case "crl":
		crl := &x509.RevocationList{Number: big.NewInt(int64(m.revocations)), ThisUpdate: time.Now()}
		crl.NextUpdate = crl.ThisUpdate.Add(24 * time.Hour)
		for serial := range int64(m.revocations) {
			entry := x509.RevocationListEntry{SerialNumber: big.NewInt(serial + 1), RevocationTime: time.Now()}
			crl.RevokedCertificateEntries = append(crl.RevokedCertificateEntries, entry)
		}
		for _, ca := range m.cas {
			der, err := x509.CreateRevocationList(cryptorand.Reader, crl, ca.Root(), ca.Signer)
			m.check(err)
			body = append(body, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der})...)
		}
	}
	m.check(err)
	return body
}

func (m *model) paths() []string {
	if m.kubeconfig != "" {
		return []string{m.kubeconfig}
	}
	f := m.files
	return []string{f.Certificate(), f.Roots(), f.PEM(), f.CRL(), f.PeerRoots(), f.PeerCRL()}
}

func (m *model) read(name string) []byte {
	content, _ := os.ReadFile(name) // a history can remove the file
	return content
}

func (m *model) snapshot() (hashes string) {
	for _, name := range m.paths() {
		hashes += fmt.Sprintln(name, certs.Hash(m.read(name)))
	}
	return hashes
}

func (m *model) certificate() *x509.Certificate {
	if m.kubeconfig == "" {
		return m.installed()
	}
	state, err := (&KubeconfigRenewal{Path: m.kubeconfig}).newTarget().readFiles(m.t.Context())
	require.NoError(m.t, err)
	return state.chain[0]
}

// wantCurrent checks each file, unless the output says that it is not kept current.
func (p *process) wantCurrent(output []string) {
	p.t.Helper()
	for left := time.Nanosecond; left > 0; {
		time.Sleep(left)
		synctest.Wait()
		p.locked(func() { left = time.Until(p.busyUntil) })
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	leaf := p.certificate()
	// A reload that is in flight delays a renewal.
	if time.Since(dueAt(leaf, 0)) > time.Minute || leaf.CheckSignatureFrom(p.ca.Root()) != nil {
		p.t.Fatalf("the certificate from %s, valid until %s, is not renewed: %q", leaf.Issuer, leaf.NotAfter, p.output)
	}
	for _, name := range p.paths() {
		if strings.Contains(strings.Join(output, "\n"), name+" is not kept current") {
			continue
		}
		if !p.isCurrent(name, leaf) {
			p.t.Fatalf("%s is stale: %q", name, p.output)
		}
		for _, service := range p.services {
			if !strings.Contains(p.loaded[service], fmt.Sprintln(name, certs.Hash(p.read(name)))) {
				p.t.Fatalf("%s has not loaded %s: %q", service, name, p.output)
			}
		}
	}
}

func (m *model) isCurrent(name string, leaf *x509.Certificate) bool {
	switch name {
	case m.files.Roots(), m.files.PeerRoots():
		roots, _ := certfiles.ReadCertificates(name)
		isMissing := func(ca certs.CA) bool { return !slices.ContainsFunc(roots, ca.Root().Equal) }
		return !slices.ContainsFunc(m.cas, isMissing) && len(roots) == len(m.cas)
	case m.files.PEM():
		pair, err := userfile.ReadKeyPair(name, name)
		return err == nil && pair.Leaf.Equal(leaf)
	case m.files.CRL(), m.files.PeerCRL():
		current := 0
		for block, rest := pem.Decode(m.read(name)); block != nil; block, rest = pem.Decode(rest) {
			crl, err := x509.ParseRevocationList(block.Bytes)
			if err == nil && len(crl.RevokedCertificateEntries) == m.revocations {
				current++
			}
		}
		return current == len(m.cas)
	}
	return true
}
