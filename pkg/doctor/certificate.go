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
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/cert"
)

// dialTimeout is how long the attempt to reach Pinnace without kube-apiserver may take: most often there is no way.
const dialTimeout = 2 * time.Second

// certificate looks whether kube-apiserver trusts what Pinnace shows it, and for how long.
func certificate(ctx context.Context, v *visit) ([]Finding, error) {
	services, err := v.ours(ctx)
	if err != nil {
		return nil, err
	}
	var blind, bare []string
	var bundled []apiService
	for _, s := range services {
		switch {
		case s.Spec.InsecureSkipTLSVerify:
			blind = append(blind, s.Name)
		case len(s.Spec.CABundle) == 0:
			bare = append(bare, s.Name)
		default:
			bundled = append(bundled, s)
		}
	}
	var out []Finding
	if len(blind) > 0 {
		out = append(out, Finding{
			Status: Problem, Message: "insecureSkipTLSVerify is set in " + list(blind) + ", so kube-apiserver does not verify Pinnace's identity",
			Remedy:  "turn it off; Pinnace then sets the caBundle",
			Command: "kubectl patch apiservice " + strings.Join(blind, " ") + ` --type=merge --patch='{"spec":{"insecureSkipTLSVerify":false}}'`,
		})
	}
	if len(bare) > 0 {
		out = append(out, Finding{
			Status: Problem, Message: "there is no caBundle in " + list(bare) + ", so kube-apiserver trusts only the system CAs",
			Remedy: written,
		})
	}
	if len(bundled) == 0 {
		return out, nil
	}
	chain, from, err := v.shown(ctx, &bundled[0])
	if apierrors.IsNotFound(err) {
		return out, nil // there is no Service, and availability tells
	}
	if errors.Is(err, errDamaged) {
		return append(out, Finding{
			Status: Problem, Message: "Pinnace cannot restart with its serving certificate: " + err.Error(),
			Remedy: fmt.Sprintf(`clear it so that Pinnace generates a new one: kubectl patch secret %s -n %s --type=merge --patch='{"data":{"tls.crt":"","tls.key":""}}'`,
				v.ServingSecret, v.Service.Namespace),
		}), nil
	}
	if err != nil {
		return out, err
	}
	return append(out, v.judge(chain, from, bundled)), nil
}

var errDamaged = errors.New("damaged")

// written says who writes a caBundle.
const written = "allow Pinnace to patch its APIServices; with --tls-cert-file, set the caBundle yourself"

// judge looks at a certificate as kube-apiserver does, by its clock.
func (v *visit) judge(chain []*x509.Certificate, from string, services []apiService) Finding {
	now := time.Now().Add(v.ahead)
	options := x509.VerifyOptions{DNSName: v.serverName(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	var verified []*x509.Certificate
	var strange []string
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
				Message: fmt.Sprintf("the serving certificate %s is for %s, but kube-apiserver expects %s", from, cmp.Or(some(names.Certificate.DNSNames), "no name"), names.Host),
				Remedy:  "start Pinnace with --service=" + v.Service.String() + ", or add the name to the certificate in --tls-cert-file",
			}
		case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
			return Finding{
				Status:  Problem,
				Message: fmt.Sprintf("the serving certificate %s is valid from %s to %s only", from, stamp(invalid.Cert.NotBefore), stamp(invalid.Cert.NotAfter)),
				Remedy:  "check that Pinnace is running and that its clock is correct; it renews the certificate that it generates",
			}
		default:
			strange, reason = append(strange, s.Name), plain(err.Error())
		}
	}
	if len(strange) > 0 {
		return Finding{
			Status: Problem, Message: fmt.Sprintf("the CA that signed the serving certificate %s is not in the caBundle of %s (%s)", from, list(strange), reason),
			Remedy: written,
		}
	}
	return v.life(verified, now)
}

// life looks how long certificates are valid.
func (v *visit) life(verified []*x509.Certificate, now time.Time) Finding {
	first := slices.MinFunc(verified, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	left := first.NotAfter.Sub(now)
	lasts := fmt.Sprintf("%d days", int(left.Hours()/24))
	if left < 48*time.Hour {
		lasts = left.Round(time.Minute).String()
	}
	out := Finding{Status: OK, Message: fmt.Sprintf("trusted for %s, expires in %s", v.serverName(), lasts)}
	// Pinnace and cert-manager renew when a third is left.
	if left < first.NotAfter.Sub(first.NotBefore)/4 {
		out.Status, out.Message = Warning, out.Message+": it should have been renewed"
		out.Remedy = "check Pinnace's log for renewal errors; with --tls-cert-file, check the tool that renews the files"
	}
	return out
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// shown returns the certificate that Pinnace shows, with those that came with it, and where it was found: where the Service leads
// out of the cluster that's the connection itself, else the Secret, and where there is none the connection again, for those who are
// inside of the cluster. A damaged Secret is told of in any case: the next replica wouldn't start with it.
func (v *visit) shown(ctx context.Context, s *apiService) (chain []*x509.Certificate, from string, err error) {
	service, err := v.service(ctx)
	if err != nil {
		return nil, "", err
	}
	kept, lacking, err := v.kept(ctx)
	if err != nil {
		return nil, "", err
	}
	in := "in Secret " + v.Service.Namespace + "/" + v.ServingSecret
	host := service.Spec.ClusterIP
	if service.Spec.Type == corev1.ServiceTypeExternalName {
		host = service.Spec.ExternalName
	} else if kept != nil {
		return kept, in, nil
	}
	chain, from, err = v.handshake(ctx, host, s)
	switch {
	case err == nil:
		return chain, from, nil
	case kept != nil:
		return kept, in, nil
	default:
		return nil, "", fmt.Errorf("%w, and the Service is unreachable from here: %w", lacking, err)
	}
}

// kept returns the certificates in the Secret, or why there are none for Pinnace to show. Its error is errDamaged.
func (v *visit) kept(ctx context.Context) (chain []*x509.Certificate, lacking, err error) {
	// Who can't see the pods takes it that they have no certificate of their own.
	if pods, _ := v.behind(ctx); provided(pods) {
		return nil, errors.New("its certificate is from --tls-cert-file"), nil
	}
	secret, err := v.secret(ctx)
	if err != nil {
		return nil, err, nil
	}
	if len(secret.Data[corev1.TLSCertKey]) == 0 {
		return nil, fmt.Errorf("there is no certificate in Secret %s/%s", v.Service.Namespace, v.ServingSecret), nil
	}
	if chain, err = cert.ParseCertsPEM(secret.Data[corev1.TLSCertKey]); err != nil {
		return nil, nil, fmt.Errorf("%w: tls.crt in Secret %s/%s: %w", errDamaged, v.Service.Namespace, v.ServingSecret, err)
	}
	return chain, nil, nil
}

// handshake connects as kube-apiserver does. A certificate that it would not trust is returned as well.
func (v *visit) handshake(ctx context.Context, host string, s *apiService) ([]*x509.Certificate, string, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.Spec.CABundle)
	address := net.JoinHostPort(host, strconv.Itoa(int(s.Spec.Service.Port)))
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: v.serverName(), MinVersion: tls.VersionTLS12}}
	connection, err := dialer.DialContext(ctx, "tcp", address)
	from := "at " + address
	var refused *tls.CertificateVerificationError
	if errors.As(err, &refused) {
		return refused.UnverifiedCertificates, from, nil
	}
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = connection.Close() }()
	return connection.(*tls.Conn).ConnectionState().PeerCertificates, from, nil
}

// serverName is the one that kube-apiserver asks for.
func (v *visit) serverName() string { return v.Service.Name + "." + v.Service.Namespace + ".svc" }
