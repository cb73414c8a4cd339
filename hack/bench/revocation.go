// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"go.etcd.io/etcd/server/v3/lease"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

const (
	revocationCommand = "make bench-revocation"
	// seriesLength is the number of certificates in each series that is revoked.
	seriesLength = 4

	renewingSigner  = "example.com/machines"
	renewingSigners = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: machines}]
signers: [{signerName: example.com/machines, authority: machines, selfRenewal: true}]
`
)

// revokingServer is a running server that started with a number of records.
type revokingServer struct {
	*server
	records int
	config  *rest.Config
	admin   *typed.PKIV1alpha1Client
	// indexed is the time from readiness to the first complete revocation.
	indexed time.Duration
	// slowestWrite is the longest that a write took while the periodic tasks ran.
	slowestWrite time.Duration
	// milliseconds holds the duration of each revocation, by reason.
	milliseconds map[pkiv1alpha1.RevocationReason][]float64
}

// measureRevocation measures how the time to revoke a series or a key depends on the number of other records.
func measureRevocation(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench revocation", flag.ExitOnError)
	binary := set.String("binary", program, "path of the pinnace binary")
	records := set.Int("records", 1_000_000, "number of records on the larger server")
	rounds := set.Int("rounds", 50, "number of revocations of each kind on each server")
	observe := set.Duration("observe", 150*time.Second, "how long to look for stalled writes")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if *rounds < 1 {
		return errors.New("--rounds must be at least 1")
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	servers := []*revokingServer{{records: 1000}, {records: *records}}
	for i, s := range servers {
		fmt.Fprintf(os.Stderr, "%d records: filling and starting\n", s.records)
		if err := s.startFilled(ctx, *binary, filepath.Join(dir, strconv.Itoa(i))); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.close(ctx)) }()
		if err := s.awaitIndex(ctx); err != nil {
			return err
		}
	}
	// The first cleanup begins a minute after startup.
	fmt.Fprintf(os.Stderr, "Writing for %s\n", *observe)
	if err := forEach(len(servers), func(i int) error { return servers[i].observeWrites(ctx, *observe) }); err != nil {
		return err
	}
	reasons := []pkiv1alpha1.RevocationReason{pkiv1alpha1.ReasonUnspecified, pkiv1alpha1.ReasonKeyCompromise}
	for round := range *rounds {
		for _, i := range order(round, len(servers)) {
			for _, reason := range reasons {
				took, err := servers[i].revoke(ctx, reason)
				if err != nil {
					return err
				}
				servers[i].milliseconds[reason] = append(servers[i].milliseconds[reason], took.Seconds()*1000)
			}
		}
	}
	rows := [][]string{{
		"Other records", "Revoke a series (ms)", "Revoke a key (ms)", "Indexing after startup (s)", "Slowest write (ms)",
		"Memory (MiB)",
	}, nil}
	for _, s := range servers {
		memory, err := anonymousMemory(s.processes)
		if err != nil {
			return err
		}
		rows = append(rows, []string{
			humanize.Comma(int64(s.records)), medianAndRange(s.milliseconds[reasons[0]], 1),
			medianAndRange(s.milliseconds[reasons[1]], 1), digits(s.indexed.Seconds()),
			digits(s.slowestWrite.Seconds() * 1000), digits(memory / (1 << 20)),
		})
	}
	environment.binary = *binary
	return environment.publish(revocationCommand, markdown(rows), *document)
}

// observeWrites changes an object 50 times a second. Meanwhile the server counts its objects, compacts etcd, and looks
// for expired records.
func (s *revokingServer) observeWrites(ctx context.Context, duration time.Duration) error {
	for end := time.Now().Add(duration); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		began := time.Now()
		patch := fmt.Appendf(nil, `{"metadata": {"annotations": {"time": "%d"}}}`, began.UnixNano())
		request := s.admin.RESTClient().Patch(types.MergePatchType).AbsPath("/api/v1/namespaces/default")
		if _, err := request.Body(patch).DoRaw(ctx); err != nil {
			return err
		}
		s.slowestWrite = max(s.slowestWrite, time.Since(began))
	}
	return nil
}

func (s *revokingServer) start(ctx context.Context, binary, dir string) (err error) {
	signers := filepath.Join(dir, "signers.yaml")
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(signers, []byte(renewingSigners), 0o600)); err != nil {
		return err
	}
	if s.server, err = startPinnace(ctx, binary, dir, "--controllers=*", "--signers-config="+signers,
		"--etcd-compaction-interval=1m"); err != nil {
		return err
	}
	if s.config, err = s.user("admin", "system:masters"); err == nil {
		s.config.QPS, s.config.WarningHandler = -1, rest.NoWarnings{}
		s.admin, err = typed.NewForConfig(s.config)
	}
	if err != nil {
		return errors.Join(err, s.close(ctx))
	}
	return nil
}

// startFilled starts a server whose database has copies of a real record, each with its own key, name and series.
func (s *revokingServer) startFilled(ctx context.Context, binary, dir string) error {
	key, err := certs.KeyType{Algorithm: x509.Ed25519}.Generate() // any 32 bytes can stand in for such a key
	if err != nil {
		return err
	}
	public := key.Public().(ed25519.PublicKey)
	if err := s.start(ctx, binary, dir); err != nil {
		return err
	}
	var record *pkiv1alpha1.IssuedCertificate
	_, serial, err := issueMachine(ctx, s.admin, key)
	if err == nil {
		record, err = s.admin.IssuedCertificates().Get(ctx, serial, metav1.GetOptions{})
	}
	if err := errors.Join(err, s.close(ctx)); err != nil {
		return err
	}
	record.APIVersion, record.Kind, record.ResourceVersion = pkiv1alpha1.GroupVersion.String(), "IssuedCertificate", ""
	spec := &record.Spec
	keyBytes := spec.Certificate[bytes.Index(spec.Certificate, public):][:len(public)]
	store, closeStore := openDatabase(dir)
	for range s.records {
		_, _ = rand.Read(keyBytes) // never fails
		name := hex.EncodeToString(keyBytes[:16])
		record.Name, spec.SerialNumber, spec.SelfRenewal.Origin, spec.Subject = name, name, name, "CN="+name
		value, err := json.Marshal(record)
		if err != nil {
			return errors.Join(err, closeStore())
		}
		store.Put([]byte(recordKeys+name), value, lease.NoLease)
	}
	if err := closeStore(); err != nil {
		return err
	}
	return s.start(ctx, binary, dir)
}

func (s *revokingServer) awaitIndex(ctx context.Context) error {
	s.milliseconds = map[pkiv1alpha1.RevocationReason][]float64{}
	for began := time.Now(); ; {
		_, err := s.revoke(ctx, pkiv1alpha1.ReasonKeyCompromise)
		s.indexed = time.Since(began)
		if err == nil || !strings.Contains(err.Error(), "indexed its records") {
			return err
		}
	}
}

// revoke creates a series in which each certificate has a new key, and times the revocation of the first. For
// keyCompromise, a second series starts with the same key.
func (s *revokingServer) revoke(ctx context.Context, reason pkiv1alpha1.RevocationReason) (time.Duration, error) {
	key, err := certs.GenerateKey()
	if err != nil {
		return 0, err
	}
	first, last, err := s.issueSeries(ctx, key)
	if err == nil && reason == pkiv1alpha1.ReasonKeyCompromise {
		_, last, err = s.issueSeries(ctx, key)
	}
	if err != nil {
		return 0, err
	}
	began := time.Now()
	revocation := &pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{SerialNumber: first, Reason: reason}}
	if _, err := s.admin.CertificateRevocations().Create(ctx, revocation, metav1.CreateOptions{}); err != nil {
		return 0, err
	}
	took := time.Since(began)
	record, err := s.admin.IssuedCertificates().Get(ctx, last, metav1.GetOptions{})
	if err == nil && record.Status.RevocationTime == nil {
		err = fmt.Errorf("revoking %s did not revoke %s", first, last)
	}
	return took, err
}

// issueSeries returns the serial numbers of the first and the last certificate.
func (s *revokingServer) issueSeries(ctx context.Context, key crypto.Signer) (first, last string, _ error) {
	certificate, first, err := issueMachine(ctx, s.admin, key)
	for i := 1; i < seriesLength && err == nil; i++ {
		config := rest.AnonymousClientConfig(s.config)
		config.Wrap(enrollauth.SelfRenewal(certificate, key))
		if key, err = certs.GenerateKey(); err == nil {
			certificate, last, err = issueMachine(ctx, typed.NewForConfigOrDie(config), key)
		}
	}
	return first, last, err
}

func issueMachine(ctx context.Context, client *typed.PKIV1alpha1Client, key crypto.Signer) (_ *x509.Certificate, serial string, _ error) {
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: "machine.test"}, []string{"machine.test"}, nil)
	if err != nil {
		return nil, "", err
	}
	issued, err := client.CertificateIssuances().Create(ctx, &pkiv1alpha1.CertificateIssuance{Spec: pkiv1alpha1.CertificateIssuanceSpec{
		SignerName: renewingSigner, Request: request,
		Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
	}}, metav1.CreateOptions{})
	if err != nil {
		return nil, "", err
	}
	chain, err := cert.ParseCertsPEM(issued.Status.Certificate)
	if err != nil {
		return nil, "", err
	}
	return chain[0], issued.Status.SerialNumber, nil
}
