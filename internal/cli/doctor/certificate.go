// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/printable"
)

// dialTimeout limits direct connections to Pinnace. It is short because the Service is usually unreachable from outside the cluster.
const dialTimeout = 2 * time.Second

// certificate checks that kube-apiserver trusts Pinnace's serving certificate, and when the certificate expires.
func certificate(ctx context.Context, insp *inspection) ([]Finding, error) {
	services, err := insp.ownAPIServices(ctx)
	if err != nil {
		return nil, err
	}
	var insecure, withoutBundle, injected []string
	var bundled []apiService
	for _, s := range services {
		if s.hasCAInjector() {
			injected = append(injected, s.Name)
		}
		switch {
		case s.Spec.InsecureSkipTLSVerify:
			insecure = append(insecure, s.Name)
		case len(s.Spec.CABundle) == 0:
			withoutBundle = append(withoutBundle, s.Name)
		default:
			bundled = append(bundled, s)
		}
	}
	var out []Finding
	if pod := insp.newestPod(ctx); len(injected) > 0 && pod.Name != "" && pod.flag("--tls-cert-file") == "" {
		out = append(out, Finding{
			Status: Problem, Message: "a CA injector and Pinnace both write the caBundle of " + joinNames(injected),
			Remedy: "give Pinnace a certificate from the injected CA with --tls-cert-file, or remove the injector's annotation",
		})
	}
	if len(insecure) > 0 {
		out = append(out, Finding{
			Status: Problem, Message: "insecureSkipTLSVerify is set in " + joinNames(insecure) + ", so kube-apiserver does not verify Pinnace's identity",
			Remedy:  "turn it off; Pinnace then sets the caBundle",
			Command: "kubectl patch apiservice " + strings.Join(insecure, " ") + ` --type=merge --patch='{"spec":{"insecureSkipTLSVerify":false}}'`,
		})
	}
	if len(withoutBundle) > 0 {
		out = append(out, Finding{
			Status: Problem, Message: "there is no caBundle in " + joinNames(withoutBundle) + ", so kube-apiserver trusts only the system CAs",
			Remedy: caBundleRemedy,
		})
	}
	if len(bundled) == 0 {
		return out, nil
	}
	chain, from, err := insp.servingChain(ctx, &bundled[0])
	if apierrors.IsNotFound(err) {
		return out, nil // the availability check reports the missing Service
	}
	if errors.Is(err, errInvalidSecret) {
		return append(out, Finding{
			Status: Problem, Message: "Pinnace cannot restart with its serving certificate: " + err.Error(),
			Remedy: fmt.Sprintf(`clear it so that Pinnace generates a new one: kubectl patch secret %s -n %s --type=merge --patch='{"data":{"tls.crt":"","tls.key":""}}'`,
				insp.ServingSecret, insp.Service.Namespace),
		}), nil
	}
	if err != nil {
		return out, err
	}
	return append(out, insp.verifyChain(chain, from, bundled)), nil
}

// injectorAnnotation matches the annotations with which cert-manager and OpenShift set a caBundle.
var injectorAnnotation = regexp.MustCompile(`/inject-(apiserver-)?ca`)

func (s *apiService) hasCAInjector() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(s.Annotations)), injectorAnnotation.MatchString)
}

var errInvalidSecret = errors.New("damaged")

const caBundleRemedy = "allow Pinnace to patch its APIServices; with --tls-cert-file, set the caBundle yourself or with a CA injector"

// verifyChain verifies a serving certificate as kube-apiserver does, using kube-apiserver's clock.
func (insp *inspection) verifyChain(chain []*x509.Certificate, from string, services []apiService) Finding {
	now := time.Now().Add(insp.clockOffset)
	options := x509.VerifyOptions{DNSName: insp.serverName(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	var verified []*x509.Certificate
	var untrusted []string
	var reason string
	for _, s := range services {
		options.Roots = x509.NewCertPool()
		options.Roots.AppendCertsFromPEM(s.Spec.CABundle)
		chains, err := chain[0].Verify(options)
		var invalid x509.CertificateInvalidError
		var names x509.HostnameError
		switch {
		case err == nil:
			verified = append(verified, chains[0]...)
		case errors.As(err, &names):
			return Finding{
				Status:  Problem,
				Message: fmt.Sprintf("the serving certificate %s is for %s, but kube-apiserver expects %s", from, cmp.Or(summarizeNames(names.Certificate.DNSNames), "no name"), names.Host),
				Remedy:  "start Pinnace with --service=" + insp.Service.String() + ", or add the name to the certificate in --tls-cert-file",
			}
		case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
			return Finding{
				Status:  Problem,
				Message: fmt.Sprintf("the serving certificate %s is valid from %s to %s only", from, printable.Time(invalid.Cert.NotBefore), printable.Time(invalid.Cert.NotAfter)),
				Remedy:  "check that Pinnace is running and that its clock is correct; it renews the certificate that it generates",
			}
		default:
			untrusted, reason = append(untrusted, s.Name), trimX509Hint(err.Error())
		}
	}
	if len(untrusted) > 0 {
		return Finding{
			Status: Problem, Message: fmt.Sprintf("the CA that signed the serving certificate %s is not in the caBundle of %s (%s)", from, joinNames(untrusted), reason),
			Remedy: caBundleRemedy,
		}
	}
	return insp.checkExpiry(verified, now)
}

// checkExpiry reports the earliest expiry in the verified chain, and warns if that certificate's renewal is overdue.
func (insp *inspection) checkExpiry(verified []*x509.Certificate, now time.Time) Finding {
	first := slices.MinFunc(verified, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	left := first.NotAfter.Sub(now)
	remaining := fmt.Sprintf("%d days", int(left.Hours()/24))
	if left < 48*time.Hour {
		remaining = left.Round(time.Minute).String()
	}
	out := Finding{Status: OK, Message: fmt.Sprintf("trusted for %s, expires in %s", insp.serverName(), remaining)}
	// Pinnace and cert-manager renew a certificate when a third of its lifetime remains. If less than a quarter remains, the
	// renewal is overdue.
	if left < first.NotAfter.Sub(first.NotBefore)/4 {
		out.Status, out.Message = Warning, out.Message+": it should have been renewed"
		out.Remedy = "check Pinnace's log for renewal errors; with --tls-cert-file, check the tool that renews the files"
	}
	return out
}

// servingChain returns Pinnace's serving certificate chain and where it was found. For an ExternalName Service it prefers the
// chain from a TLS handshake. For other Services it prefers the chain in the Secret, because a cluster IP is reachable only from
// inside the cluster. An unparsable certificate in the Secret is always an error, because a new replica could not start with it.
func (insp *inspection) servingChain(ctx context.Context, s *apiService) (chain []*x509.Certificate, from string, err error) {
	service, err := insp.service(ctx)
	if err != nil {
		return nil, "", err
	}
	stored, absentReason, err := insp.storedChain(ctx)
	if err != nil {
		return nil, "", err
	}
	secret := insp.ServingSecret
	if provided, name := insp.providedChain(ctx); provided != nil {
		stored = provided
		secret = name
	}
	in := "in Secret " + insp.Service.Namespace + "/" + secret
	host := service.Spec.ClusterIP
	if service.Spec.Type == corev1.ServiceTypeExternalName {
		host = service.Spec.ExternalName
	} else if stored != nil {
		return stored, in, nil
	}
	chain, from, err = insp.handshake(ctx, host, s)
	switch {
	case err == nil:
		return chain, from, nil
	case stored != nil:
		return stored, in, nil
	default:
		return nil, "", fmt.Errorf("%w, and the Service is unreachable from here: %w", absentReason, err)
	}
}

// storedChain returns the certificate chain in the serving Secret. If the Secret is unused, unreadable or empty, absentReason
// says so. If its certificate cannot be parsed, err wraps errInvalidSecret.
func (insp *inspection) storedChain(ctx context.Context) (chain []*x509.Certificate, absentReason, err error) {
	// If the pods cannot be listed, assume that they do not set --tls-cert-file.
	if insp.newestPod(ctx).flag("--tls-cert-file") != "" {
		return nil, errors.New("its certificate is from --tls-cert-file"), nil
	}
	secret, err := insp.secret(ctx)
	if err != nil {
		return nil, err, nil
	}
	if len(secret.Data[corev1.TLSCertKey]) == 0 {
		return nil, fmt.Errorf("there is no certificate in Secret %s/%s", insp.Service.Namespace, insp.ServingSecret), nil
	}
	if chain, err = cert.ParseCertsPEM(secret.Data[corev1.TLSCertKey]); err != nil {
		return nil, nil, fmt.Errorf("%w: tls.crt in Secret %s/%s: %w", errInvalidSecret, insp.Service.Namespace, insp.ServingSecret, err)
	}
	return chain, nil, nil
}

// providedChain returns the chain in --tls-cert-file, and its Secret. The chain is nil unless the file's directory is a whole Secret
// that the user can read.
func (insp *inspection) providedChain(ctx context.Context) (chain []*x509.Certificate, secretName string) {
	pod := insp.newestPod(ctx)
	file := pod.flag("--tls-cert-file")
	source := pod.volumeOf(file).Secret
	if source == nil || len(source.Items) > 0 {
		return nil, ""
	}
	secret, err := insp.Kube.CoreV1().Secrets(insp.Service.Namespace).Get(ctx, source.SecretName, metav1.GetOptions{})
	if err != nil {
		return nil, ""
	}
	chain, err = cert.ParseCertsPEM(secret.Data[path.Base(file)])
	if err != nil {
		return nil, ""
	}
	return chain, secret.Name
}

// handshake connects as kube-apiserver does and returns the server's certificate chain, even if it fails verification.
func (insp *inspection) handshake(ctx context.Context, host string, s *apiService) ([]*x509.Certificate, string, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.Spec.CABundle)
	address := net.JoinHostPort(host, strconv.Itoa(s.port()))
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: insp.serverName(), MinVersion: tls.VersionTLS12}}
	connection, err := dialer.DialContext(ctx, "tcp", address)
	from := "at " + address
	if refused, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return refused.UnverifiedCertificates, from, nil
	}
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = connection.Close() }()
	return connection.(*tls.Conn).ConnectionState().PeerCertificates, from, nil
}

// serverName is the TLS server name that kube-apiserver uses for the Service.
func (insp *inspection) serverName() string {
	return insp.Service.Name + "." + insp.Service.Namespace + ".svc"
}
