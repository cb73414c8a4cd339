// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const tokenNameLength = 10

// TokenRequest is the command that creates an enrollment token.
type TokenRequest struct {
	Options
	Template *x509.CertificateRequest
	// Usages are the certificate's key usages. If empty, they are those of a TLS server or client.
	Usages  []certificatesv1.KeyUsage
	KeyType KeyType
	// Kubeconfig makes the machine write a kubeconfig instead of certificate files.
	Kubeconfig bool
	// Path is where the machine writes its files. If empty, it is derived from the certificate's first name.
	Path string
	// Extras selects more files for the machine to write.
	Extras Extras
	// Server, if set, is the address at which the machine reaches the server.
	Server      *url.URL
	TTL         time.Duration
	SelfRenewal bool
}

// Token describes a new enrollment token. It is the JSON output of the command.
type Token struct {
	Name           string    `json:"name"`
	Token          string    `json:"token"`
	Server         string    `json:"server"`
	Fingerprints   []string  `json:"fingerprints"`
	ExpirationTime time.Time `json:"expirationTime"`
	SignerName     string    `json:"signerName"`
	// Command is the shell command with which a machine enrolls.
	Command string `json:"command"`
}

// Run checks that the signer would issue the certificate, and creates the token.
func (t TokenRequest) Run(ctx context.Context, client *caclient.Client) (Token, error) {
	if client.InCluster {
		return Token{}, errors.New("enrollment tokens need a standalone server, but your kubeconfig is for a cluster")
	}
	pki, err := client.PKI()
	if err != nil {
		return Token{}, err
	}
	extras, err := t.extraArguments(ctx, client)
	if err != nil {
		return Token{}, err
	}
	address, fingerprints, err := t.identifyServer(ctx, client)
	if err != nil {
		return Token{}, err
	}
	if t.Signer == "" {
		t.Signer = defaultSigner(ctx, client, t.Usages)
	}
	spec, err := t.describeCertificate(ctx, client)
	if err != nil {
		return Token{}, err
	}
	secret := enrollauth.NewToken(rand.String(tokenNameLength))
	// The API stores whole seconds. Round up, so that the token does not expire early.
	spec.SecretHash, spec.ExpirationTime = secret.Hash(), metav1.NewTime(time.Now().Add(t.TTL+time.Second-1).Truncate(time.Second))
	created, err := pki.EnrollmentTokens().Create(ctx, &pkiv1alpha1.EnrollmentToken{Name: secret.Name, Spec: spec}, metav1.CreateOptions{})
	if apierrors.IsNotFound(err) {
		return Token{}, fmt.Errorf("%s does not serve enrollment tokens: upgrade it", client.Config.Host)
	} else if err != nil {
		return Token{}, err
	}
	token := Token{
		Name: secret.Name, Token: secret.Bearer(), Server: address.URL, Fingerprints: fingerprints,
		ExpirationTime: created.Spec.ExpirationTime.UTC(), SignerName: t.Signer,
	}
	token.Command = t.command(token, address.Name, extras...)
	return token, nil
}

// extraArguments returns the machine's flags for extra files, once it has checked that they can work.
func (t TokenRequest) extraArguments(ctx context.Context, client *caclient.Client) ([]string, error) {
	words, err := t.Extras.arguments()
	if err != nil {
		return nil, err
	} else if len(words) > 0 && t.Kubeconfig {
		return nil, fmt.Errorf("%s applies to certificate files, so it cannot be combined with --login", words[0])
	}
	for _, signer := range t.Extras.values.PeerSigners {
		if _, err := client.SignerCRLs(ctx, signer); err != nil {
			return nil, fmt.Errorf("--peer-signer: %w\nno token was created", err)
		}
	}
	return words, nil
}

// identifyServer returns the address and the fingerprints that the machine needs. It warns if another machine cannot use the address.
func (t TokenRequest) identifyServer(ctx context.Context, client *caclient.Client) (caclient.Address, []string, error) {
	address, err := caclient.AddressOf(client.Config)
	if err != nil {
		return address, nil, fmt.Errorf("the server's fingerprint is not known: %w", err)
	}
	if t.Server != nil {
		if address, err = client.CheckMachineAddress(ctx, t.Server, t.Kubeconfig); err != nil {
			return address, nil, fmt.Errorf("--server-address: %w\nno token was created", err)
		}
	} else if t.Kubeconfig {
		if err := address.CheckPassThrough(ctx); err != nil {
			return address, nil, err
		}
	}
	fingerprints, leafOnly, err := address.Fingerprints(ctx)
	if err != nil {
		return address, nil, fmt.Errorf("reading the server's fingerprint: %w", err)
	}
	if leafOnly {
		t.Report("Warning: the machine will trust only the server's current certificate, because your kubeconfig has no CA for it; replacing that certificate stops renewals")
	}
	if t.Server != nil {
		address = caclient.Address{URL: t.Server.String()}
	}
	if server, err := url.Parse(address.URL); err == nil && isLocal(server.Hostname()) {
		t.Report("Warning: other machines cannot reach %s: for them, put another address in --server-address", address.URL)
	}
	return address, fingerprints, nil
}

func isLocal(host string) bool {
	ip, err := netip.ParseAddr(host)
	localIP := err == nil && (ip.Unmap().IsLoopback() || ip.IsUnspecified())
	localName := strings.HasSuffix("."+strings.ToLower(strings.TrimSuffix(host, ".")), ".localhost")
	return localIP || localName
}

// describeCertificate returns the part of the token's spec that describes its certificate. It requests that certificate in a dry
// run with a temporary key, so that a refusal, or a warning about a changed lifetime, reaches the user who can fix it.
func (t TokenRequest) describeCertificate(ctx context.Context, client *caclient.Client) (spec pkiv1alpha1.EnrollmentTokenSpec, _ error) {
	key, err := generateKey(t.KeyType)
	if err != nil {
		return spec, err
	}
	order := order{name: t.firstName(), usages: t.Usages}
	if order.request, err = signRequest(t.Template, key); err != nil {
		return spec, err
	}
	if len(order.usages) == 0 {
		order.usages = defaultUsages(t.Signer, order.request)
	}
	t.warnAboutNames(order)
	group, err := client.GroupFor(t.Signer)
	if err != nil {
		return spec, err
	}
	t.Approve = true
	issuance := t.issuanceFor(t.newCSR(order))
	_, err = group.Issue(ctx, issuance, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if _, refused := errors.AsType[*caclient.RefusedError](err); refused {
		return spec, fmt.Errorf("%w\nno token was created; the request was for the usages %q and a key of type %s (--usage, --key-type)", err, order.usages, keyTypeOf(key.Public()))
	}
	if err := t.judgeDryRun(err); err != nil {
		return spec, fmt.Errorf("%w\nno token was created, because a dry run for its certificate failed", err)
	}
	spec = pkiv1alpha1.EnrollmentTokenSpec{SignerName: t.Signer, Usages: order.usages, ExpirationSeconds: issuance.Spec.ExpirationSeconds, SelfRenewal: t.SelfRenewal}
	spec.Subject, spec.SubjectAltNames, err = enrollauth.Names(order.request.RawSubject, order.request.Extensions)
	return spec, err
}

// judgeDryRun returns the error of a dry run, unless that says nothing about whether the token would work.
func (t TokenRequest) judgeDryRun(err error) error {
	switch {
	case err == nil, strings.Contains(err.Error(), "admission webhook"): // a webhook can refuse with any status
		return err
	case apierrors.IsNotFound(err), apierrors.HasStatusCause(err, pkiv1alpha1.CauseSignerNotServed),
		apierrors.HasStatusCause(err, pkiv1alpha1.CauseApprovalRequired):
		return nil // creating the token fails with a better message
	case apierrors.IsServiceUnavailable(err),
		// No role allows dry runs. If an authorizer denies them, the server refuses the token.
		apierrors.IsForbidden(err) && strings.Contains(err.Error(), `cannot create resource "certificateissuances"`):
		t.Report("Warning: cannot check whether signer %s will issue the certificate: %v", t.Signer, err)
		return nil
	}
	return err
}

func (t TokenRequest) firstName() string {
	names := slices.Concat([]string{t.Template.Subject.CommonName}, t.Template.DNSNames, t.Template.EmailAddresses)
	for _, ip := range t.Template.IPAddresses {
		names = append(names, ip.String())
	}
	return objectName(cmp.Or(names...))
}

// command returns the shell command that uses a token. echo is built into shells, so the token is in no process's arguments. Unlike
// an environment variable, a pipe also passes through sudo and ssh.
func (t TokenRequest) command(token Token, serverName string, extras ...string) string {
	kind, path := "certificate", cmp.Or(t.Path, t.firstName())
	if t.Kubeconfig {
		kind, path = "kubeconfig", cmp.Or(t.Path, t.firstName()+".kubeconfig")
	}
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	words := []string{t.Program, kind, "enroll", path, "--token-file=-", "--server=" + token.Server, "--fingerprint=" + strings.Join(token.Fingerprints, ",")}
	if serverName != "" {
		words = append(words, "--tls-server-name="+serverName)
	}
	if t.KeyType != "" {
		words = append(words, "--key-type="+string(t.KeyType))
	}
	words = append(words, extras...)
	for i, word := range words {
		words[i] = printable.ShellWord(word)
	}
	return "echo " + printable.ShellWord(token.Token) + " | " + strings.Join(words, " ")
}
