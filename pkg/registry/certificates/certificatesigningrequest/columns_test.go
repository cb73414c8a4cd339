// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/kubernetes/pkg/printers"
	upstreamprinters "k8s.io/kubernetes/pkg/printers/internalversion"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

var _ table.Columns[*certificatesv1.CertificateSigningRequest] = certificatesigningrequest.Columns{}

func newColumns() certificatesigningrequest.Columns {
	return certificatesigningrequest.NewColumns(clocktesting.NewFakePassiveClock(now()))
}

func TestCells(t *testing.T) {
	t.Parallel()
	created := func(ago time.Duration) gen.CSROption {
		return func(csr *certificatesv1.CertificateSigningRequest) {
			csr.CreationTimestamp = metav1.NewTime(now().Add(-ago))
		}
	}
	by := func(name string) gen.CSROption {
		return func(csr *certificatesv1.CertificateSigningRequest) { csr.Spec.Username = name }
	}
	certificate := gen.WithCertificate(gen.RobotCertificate())

	tests := map[string]struct {
		csr  *certificatesv1.CertificateSigningRequest
		want []any
	}{
		"a new request": {
			csr:  gen.CSR("robot", created(0), by("alice")),
			want: []any{"robot", "0s", "example.com/robot", "alice", "<none>", "Pending"},
		},
		"no creationTimestamp": {
			csr:  gen.CSR("robot"),
			want: []any{"robot", "<unknown>", "example.com/robot", "", "<none>", "Pending"},
		},
		"creationTimestamp in the future": {
			csr:  gen.CSR("robot", created(-time.Minute)),
			want: []any{"robot", "<invalid>", "example.com/robot", "", "<none>", "Pending"},
		},
		"expirationSeconds without a signer": {
			csr:  gen.CSR("robot", gen.WithSigner(""), created(90*time.Minute), gen.WithExpirationSeconds(86400)),
			want: []any{"robot", "90m", "<none>", "", "24h", "Pending"},
		},
		"long expirationSeconds": {
			csr:  gen.CSR("robot", created(50*time.Hour), gen.WithExpirationSeconds(400*86400)),
			want: []any{"robot", "2d2h", "example.com/robot", "", "400d", "Pending"},
		},
		"approved":                              {csr: gen.CSR("robot", gen.Approved()), want: row("Approved")},
		"denied":                                {csr: gen.CSR("robot", gen.Denied()), want: row("Denied")},
		"denied and issued":                     {csr: gen.CSR("robot", gen.Denied(), certificate), want: row("Denied,Issued")},
		"approved and issued":                   {csr: gen.CSR("robot", gen.Approved(), certificate), want: row("Approved,Issued")},
		"approved and failed":                   {csr: gen.CSR("robot", gen.Failed(), gen.Approved()), want: row("Approved,Failed")},
		"issued without approval":               {csr: gen.CSR("robot", certificate), want: row("Pending,Issued")},
		"Denied takes precedence over Approved": {csr: gen.CSR("robot", gen.Approved(), gen.Denied()), want: row("Denied")},
		"all at once":                           {csr: gen.CSR("robot", gen.Approved(), gen.Denied(), gen.Failed(), certificate), want: row("Denied,Failed,Issued")},
		"unknown condition type":                {csr: gen.CSR("robot", untimedCondition("Weird", "True")), want: row("Pending")},
		"the condition's status is ignored":     {csr: gen.CSR("robot", untimedCondition("Approved", "False")), want: row("Approved")},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if d := cmp.Diff(tt.want, newColumns().Cells(tt.csr)[:upstreamColumns]); d != "" {
				t.Errorf("cells (-want +got):\n%s", d)
			}
		})
	}
}

// upstreamColumns is the number of columns that kube-apiserver prints.
const upstreamColumns = 6

func requestFor(t testing.TB, template *x509.CertificateRequest) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	der, err := x509.CreateCertificateRequest(nil, template, key)
	require.NoError(t, err)
	return gen.CSR("x", func(csr *certificatesv1.CertificateSigningRequest) {
		csr.Spec.Request = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	})
}

func TestWideCells(t *testing.T) {
	t.Parallel()
	uri, err := url.Parse("spiffe://example.com/x")
	require.NoError(t, err)
	tests := map[string]struct {
		csr  *certificatesv1.CertificateSigningRequest
		want []any
	}{
		"a subject, no names, no certificate": {csr: gen.CSR("robot"), want: []any{"CN=robot-17,O=dev-team", "<none>", "<none>"}},
		"a certificate": {
			csr:  gen.CSR("robot", gen.WithCertificate(gen.RobotCertificate())),
			want: []any{"CN=robot-17,O=dev-team", "<none>", robotExpiry(t)},
		},
		"all SAN types, no subject": {
			csr: requestFor(t, &x509.CertificateRequest{
				DNSNames: []string{"a.example.com", "b.example.com"}, EmailAddresses: []string{"a@example.com"},
				IPAddresses: []net.IP{net.IPv4(10, 0, 0, 1), net.IPv6loopback}, URIs: []*url.URL{uri},
			}),
			want: []any{"<none>", "a.example.com,b.example.com,a@example.com,10.0.0.1,::1,spiffe://example.com/x", "<none>"},
		},
		"many SANs": {
			csr:  requestFor(t, &x509.CertificateRequest{DNSNames: slices.Repeat([]string{"web.example.com"}, 100)}),
			want: []any{"<none>", strings.Repeat("web.example.com,", 8) + "+92 more", "<none>"},
		},
		"a long subject, and a SAN that must not be shown in part": {
			csr: requestFor(t, &x509.CertificateRequest{
				Subject: pkix.Name{CommonName: strings.Repeat("é", 200)}, DNSNames: []string{strings.Repeat("a.", 100) + "test", "b.test"},
			}),
			want: []any{"CN=" + strings.Repeat("é", 126) + " +148 more bytes", "+2 more", "<none>"},
		},
		"subject with a comma and a newline": {
			csr:  requestFor(t, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "a,b\nc"}}),
			want: []any{`CN=a\,b\0Ac`, "<none>", "<none>"},
		},
		"attributes and SAN types that crypto/x509 does not know": {
			csr: requestFor(t, &x509.CertificateRequest{
				Subject: pkix.Name{ExtraNames: []pkix.AttributeTypeAndValue{
					{Type: []int{2, 5, 4, 3}, Value: "Users"}, {Type: []int{2, 5, 4, 3}, Value: "Zoë"},
					{Type: []int{0, 9, 2342, 19200300, 100, 1, 1}, Value: "u1001"}, {Type: []int{1, 2, 840, 113549, 1, 9, 1}, Value: "zoe@example.com"},
					{Type: []int{1, 2, 3}, Value: "x"},
				}},
				ExtraExtensions: []pkix.Extension{{Id: []int{2, 5, 29, 17}, Value: []byte{0x30, 4, 0x88, 2, 42, 3}}},
			}),
			want: []any{"1.2.3=x,emailAddress=zoe@example.com,UID=u1001,CN=Zoë,CN=Users", "registeredID:1.2.3", "<none>"},
		},
		"unparsable request and certificate": {
			csr: gen.CSR("robot", gen.WithCertificate([]byte("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")),
				func(csr *certificatesv1.CertificateSigningRequest) { csr.Spec.Request = []byte("nothing") }),
			want: []any{"<none>", "<none>", "<none>"},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if d := cmp.Diff(tt.want, newColumns().Cells(tt.csr)[upstreamColumns:]); d != "" {
				t.Errorf("cells (-want +got):\n%s", d)
			}
		})
	}
	for i, definition := range newColumns().Definitions() {
		if wide := definition.Priority == 1; wide != (i >= upstreamColumns) {
			t.Errorf("column %s: wide = %t, want only the columns that Pinnace adds to be wide", definition.Name, wide)
		}
	}
}

// Allocations stand for the time and memory of a row. They must not grow with what the cells omit.
func TestCellsDoNotDecodeWhatTheyOmit(t *testing.T) {
	attributes := slices.Repeat([]pkix.AttributeTypeAndValue{{Type: []int{2, 5, 4, 3}, Value: "web"}}, 1000)
	longName, err := asn1.Marshal(pkix.Name{ExtraNames: attributes}.ToRDNSequence())
	require.NoError(t, err)
	directory, err := asn1.Marshal([]asn1.RawValue{
		{Class: asn1.ClassContextSpecific, Tag: 4, IsCompound: true, Bytes: longName}, {Class: asn1.ClassContextSpecific, Tag: 2, Bytes: []byte("web")},
	})
	require.NoError(t, err)
	names := slices.Repeat([]string{"web.example.com"}, 1000)
	issued := requestFor(t, &x509.CertificateRequest{})
	issued.Status.Certificate = certificateFor(t, &x509.Certificate{DNSNames: names, NotAfter: time.Date(2051, 2, 3, 4, 5, 6, 0, time.UTC)})
	for name, test := range map[string]struct {
		csr  *certificatesv1.CertificateSigningRequest
		want []any
	}{
		"SANs":    {requestFor(t, &x509.CertificateRequest{DNSNames: names}), []any{"<none>", strings.Repeat("web.example.com,", 8) + "+992 more", "<none>"}},
		"subject": {requestFor(t, &x509.CertificateRequest{RawSubject: longName}), []any{"<14004 bytes, not shown>", "<none>", "<none>"}},
		"directoryName": {
			requestFor(t, &x509.CertificateRequest{ExtraExtensions: []pkix.Extension{{Id: []int{2, 5, 29, 17}, Value: directory}}}),
			[]any{"<none>", "+2 more", "<none>"},
		},
		"certificate": {issued, []any{"<none>", "<none>", "2051-02-03T04:05:06Z"}},
	} {
		var cells []any
		if got := testing.AllocsPerRun(10, func() { cells = newColumns().Cells(test.csr) }); got > 150 {
			t.Errorf("%s: a row takes %.0f allocations, want at most 150", name, got)
		}
		if d := cmp.Diff(test.want, cells[upstreamColumns:]); d != "" {
			t.Errorf("%s: cells (-want +got):\n%s", name, d)
		}
	}
}

func TestWideCellsAreCachedByContent(t *testing.T) {
	columns := newColumns()
	csr, other := requestFor(t, &x509.CertificateRequest{DNSNames: []string{"a.test"}}), requestFor(t, &x509.CertificateRequest{DNSNames: []string{"b.test"}})
	if got := testing.AllocsPerRun(10, func() { columns.Cells(csr) }); got > 15 {
		t.Errorf("a repeated row takes %.0f allocations, want at most 15", got)
	}
	csr.Status.Certificate = gen.RobotCertificate()
	got := slices.Concat(columns.Cells(other)[upstreamColumns:], columns.Cells(csr)[upstreamColumns:])
	if d := cmp.Diff([]any{"<none>", "b.test", "<none>", "<none>", "a.test", robotExpiry(t)}, got); d != "" {
		t.Errorf("cells of CSRs with the same metadata (-want +got):\n%s", d)
	}
}

// A table reads all CSRs in order, so a cache that evicts its oldest rows would serve none of a long list.
func TestWideCellsOfALongListAreCached(t *testing.T) {
	columns, template := newColumns(), requestFor(t, &x509.CertificateRequest{DNSNames: []string{"a.test"}})
	csrs := make([]*certificatesv1.CertificateSigningRequest, 10_000)
	for i := range csrs {
		csrs[i] = template.DeepCopy()
		csrs[i].Spec.Request = fmt.Appendln(csrs[i].Spec.Request, i)
	}
	allocations := testing.AllocsPerRun(1, func() {
		for _, csr := range csrs {
			columns.Cells(csr)
		}
	})
	if got := allocations / float64(len(csrs)); got > 15 {
		t.Errorf("a repeated row takes %.0f allocations, want at most 15", got)
	}
}

func certificateFor(t testing.TB, template *x509.Certificate) []byte {
	t.Helper()
	template.SerialNumber = big.NewInt(1)
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	der, err := x509.CreateCertificate(nil, template, template, public, key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func BenchmarkCellsOfManyNames(b *testing.B) {
	template := &x509.CertificateRequest{Subject: pkix.Name{CommonName: "web"}}
	for i := range 100 {
		template.DNSNames = append(template.DNSNames, fmt.Sprintf("web-%d.shop.svc.cluster.local", i))
	}
	csr := requestFor(b, template)
	for b.Loop() {
		newColumns().Cells(csr)
	}
}

func robotExpiry(t *testing.T) string {
	t.Helper()
	certificates, err := cert.ParseCertsPEM(gen.RobotCertificate())
	require.NoError(t, err)
	return certificates[0].NotAfter.UTC().Format("2006-01-02T15:04:05Z")
}

// row returns the expected cells of gen.CSR("robot") with the given Condition column.
func row(condition string) []any {
	return []any{"robot", "<unknown>", "example.com/robot", "", "<none>", condition}
}

func TestTableMatchesUpstream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		requireSynctestTime(t, now())
		columns := newColumns()
		generator := printers.NewTableGenerator().With(upstreamprinters.AddHandlers)
		random := rand.New(rand.NewPCG(5, 1))
		conditions := map[string]bool{}

		for i := range 300 {
			csr := gen.RandomCSR(random)
			if i%3 != 0 {
				csr.CreationTimestamp = metav1.NewTime(now().Add(-time.Duration(random.Int64N(int64(5 * 365 * 24 * time.Hour)))))
			}
			theirs, err := generator.GenerateTable(internal(t, csr), printers.GenerateOptions{Wide: true})
			require.NoError(t, err)
			cells := columns.Cells(csr)[:upstreamColumns]
			conditions[fmt.Sprint(cells[len(cells)-1])] = true

			if d := cmp.Diff(theirs.ColumnDefinitions, columns.Definitions()[:upstreamColumns]); d != "" {
				t.Fatalf("columns (-upstream +ours):\n%s", d)
			}
			if d := cmp.Diff(theirs.Rows[0].Cells, cells); d != "" {
				t.Fatalf("cells of object %d (-upstream +ours):\n%s", i, d)
			}
		}
		for _, condition := range []string{"Pending", "Approved", "Denied", "Approved,Failed", "Pending,Issued", "Denied,Failed,Issued"} {
			if !conditions[condition] {
				t.Errorf("no random CSR had the condition %s", condition)
			}
		}
	})
}
