// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates_test

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/mldsa"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

const wrongBlock = "PEM block type must be CERTIFICATE REQUEST"

func TestParseRequest(t *testing.T) {
	t.Parallel()

	request, err := certificates.ParseRequest(gen.RobotRequest())
	require.NoError(t, err)
	if got, want := request.Subject.String(), "CN=robot-17,O=dev-team"; got != want {
		t.Errorf("subject %s, want %s", got, want)
	}
	if _, err := certificates.ParseRequest([]byte("no PEM")); err == nil || err.Error() != wrongBlock {
		t.Errorf("error %v, want %s", err, wrongBlock)
	}
	flipped := flipLastByte(gen.RobotRequest())
	if _, err := certificates.ParseRequest(flipped); err != nil {
		t.Errorf("the signature must not be checked while parsing: %v", err)
	}
}

func TestValidateRequestEncoding(t *testing.T) {
	t.Parallel()
	valid := gen.RobotRequest()
	der := decode(valid)

	tests := map[string]struct {
		request []byte
		// want is the expected error detail for spec.request, or "" if the request is valid.
		want string
	}{
		"one PEM block":                      {request: valid},
		"two spaces at the end of each line": {request: bytes.ReplaceAll(valid, []byte("\n"), []byte("  \n"))},
		"two spaces before each line":        {request: indent(valid), want: wrongBlock},
		"CRLF line endings":                  {request: bytes.ReplaceAll(valid, []byte("\n"), []byte("\r\n"))},
		"no newline at the end":              {request: bytes.TrimSuffix(valid, []byte("\n"))},
		"text after the block":               {request: slices.Concat(valid, []byte("text\n"))},
		"text of openssl before the block":   {request: testdata(t, "p256-text.csr")},
		"two blocks":                         {request: slices.Concat(valid, valid)},
		"a second block of another type":     {request: slices.Concat(valid, gen.RobotCertificate())},
		"a header in the block": {
			request: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Headers: map[string]string{"Comment": "x"}, Bytes: der}),
		},
		"a private key before the block": {
			request: slices.Concat(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: []byte("key")}), valid),
			want:    wrongBlock,
		},
		"bare DER":                          {request: der, want: wrongBlock},
		"nothing":                           {request: nil, want: wrongBlock},
		"a certificate":                     {request: gen.RobotCertificate(), want: wrongBlock},
		"the PEM label that keytool writes": {request: testdata(t, "p256-newhdr.csr"), want: wrongBlock},
		"the last byte of the signature is flipped": {
			request: flipLastByte(valid), want: "x509: ECDSA verification failure",
		},
		"two bytes after the DER": {
			request: encode(slices.Concat(der, []byte{0, 0})), want: "asn1: syntax error: trailing data",
		},
		"ten bytes are missing": {
			request: encode(der[:len(der)-10]), want: "asn1: syntax error: data truncated",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkRequestDetail(t, tt.request, tt.want)
		})
	}
}

func TestValidateRequestKeys(t *testing.T) {
	t.Parallel()

	tests := map[string]struct {
		request []byte
		// want is the expected error detail for spec.request, or "" if the request is valid.
		want string
	}{
		"P-224":               {request: sign(t, ecdsaKey(t, elliptic.P224()))},
		"P-256":               {request: sign(t, ecdsaKey(t, elliptic.P256()))},
		"P-384":               {request: sign(t, ecdsaKey(t, elliptic.P384()))},
		"P-521":               {request: sign(t, ecdsaKey(t, elliptic.P521()))},
		"Ed25519":             {request: sign(t, ed25519Key(t))},
		"RSA 2048":            {request: sign(t, rsaKey(t, 2048))},
		"RSA 1024":            {request: testdata(t, "rsa1024.csr")},
		"RSA 2048 with SHA-1": {request: testdata(t, "rsa2048-sha1.csr")},
		"RSA 2048 with MD5": {
			request: testdata(t, "rsa2048-md5.csr"),
			want:    "x509: cannot verify signature: insecure algorithm MD5-RSA",
		},
		"RSA 2048 with PSS as openssl makes it": {
			request: testdata(t, "rsa2048-pss.csr"),
			want:    "x509: cannot verify signature: algorithm unimplemented",
		},
		"RSA 512": {
			request: testdata(t, "rsa512.csr"),
			want:    "crypto/rsa: 512-bit keys are insecure (see https://go.dev/pkg/crypto/rsa#hdr-Minimum_key_size)",
		},
		"RSA 16384": {request: unsigned(t, 16384), want: "crypto/rsa: verification error"},
		"RSA 16385": {request: unsigned(t, 16385), want: "an RSA key can have at most 16384 bits, and this one has 16385"},
		"RSA key that would take an hour to verify": {request: unsigned(t, 4<<20), want: "an RSA key can have at most 16384 bits, and this one has 4194304"},
		"secp256k1": {request: testdata(t, "secp256k1.csr"), want: "x509: unsupported elliptic curve"},
		"ML-DSA":    {request: sign(t, mldsaKey(t)), want: "x509: cannot verify signature: algorithm unimplemented"},
		"Ed448": {
			request: testdata(t, "ed448.csr"),
			want:    "x509: cannot verify signature: algorithm unimplemented",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkRequestDetail(t, tt.request, tt.want)
		})
	}
}

// checkRequestDetail validates a CSR with the given spec.request on create and update, and checks the error's detail.
func checkRequestDetail(t *testing.T, request []byte, detail string) {
	t.Helper()
	var want []string
	if detail != "" {
		shown := "null"
		if request != nil {
			shown = fmt.Sprintf("%q", base64.StdEncoding.EncodeToString(request))
		}
		want = []string{fmt.Sprintf("spec.request: Invalid value: %s: %s", shown, detail)}
	}
	csr := gen.CSR("robot", gen.WithRequest(request))

	validation := certificates.NewValidation()
	old := stored(csr)
	for when, errs := range map[string]field.ErrorList{"new": validation.Create(csr), "changed": validation.Update(old, old), "changed again": validation.Update(old, old)} {
		if d := cmp.Diff(want, messages(errs)); d != "" {
			t.Errorf("%s: errors (-want +got):\n%s", when, d)
		}
	}
	if !bytes.Equal(csr.Spec.Request, request) {
		t.Error("validation changed the request")
	}
}

// v0.9.0 has stored such requests, which crypto/x509 no longer parses.
func TestStoredRequestWithMappedAddressCanBeDenied(t *testing.T) {
	t.Parallel()
	names, err := asn1.Marshal([]asn1.RawValue{{Class: asn1.ClassContextSpecific, Tag: 7, Bytes: netip.MustParseAddr("::ffff:10.0.0.1").AsSlice()}})
	require.NoError(t, err)
	template := &x509.CertificateRequest{ExtraExtensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: names}}}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, ed25519Key(t))
	require.NoError(t, err)
	request := gen.WithRequest(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}))

	validation := certificates.NewValidation()
	require.NoError(t, validation.ApprovalUpdate(stored(gen.CSR("a", request, gen.Denied())), stored(gen.CSR("a", request))).ToAggregate())
	if errs := validation.Create(gen.CSR("a", request)); len(errs) != 1 || errs[0].Field != "spec.request" {
		t.Errorf("got %v for a new CSR, want an error about spec.request", errs)
	}
}

// Approving and signing both update the CSR. These updates must use the cache instead of verifying the signature again.
func TestASignatureIsCheckedOnce(t *testing.T) {
	csr := stored(gen.CSR("robot"))
	allocations := func(v certificates.Validation) float64 {
		return testing.AllocsPerRun(20, func() {
			if errs := v.ApprovalUpdate(csr, csr); len(errs) > 0 {
				t.Error(errs)
			}
		})
	}
	if each, later := allocations(certificates.Validation{}), allocations(certificates.NewValidation()); later > each*2/3 {
		t.Errorf("got %v allocations per update with the cache and %v without, want at least a third fewer", later, each)
	}
}

func BenchmarkApproval(b *testing.B) {
	csr := stored(gen.CSR("robot"))
	for name, v := range map[string]certificates.Validation{"first": {}, "later": certificates.NewValidation()} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				v.ApprovalUpdate(csr, csr)
			}
		})
	}
}

func mldsaKey(t *testing.T) crypto.Signer {
	t.Helper()
	key, err := mldsa.GenerateKey(mldsa.MLDSA44())
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func ecdsaKey(t *testing.T, curve elliptic.Curve) crypto.Signer {
	t.Helper()
	key, err := ecdsa.GenerateKey(curve, rand.Reader)
	require.NoError(t, err)
	return key
}

func ed25519Key(t *testing.T) crypto.Signer {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	return key
}

func rsaKey(t *testing.T, bits int) crypto.Signer {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, bits)
	require.NoError(t, err)
	return key
}

// sign returns a certificate request for O=dev-team, CN=robot-17, signed with key.
func sign(t *testing.T, key crypto.Signer) []byte {
	t.Helper()
	subject := pkix.Name{Organization: []string{"dev-team"}, CommonName: "robot-17"}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: subject}, key)
	require.NoError(t, err)
	return encode(der)
}

// unsigned returns a request with a fake RSA key of the given size and an all-zero signature. Generating a real key
// would take too long.
func unsigned(t *testing.T, bits int) []byte {
	t.Helper()
	modulus := new(big.Int).Lsh(big.NewInt(1), uint(bits-1))
	key, err := x509.MarshalPKIXPublicKey(&rsa.PublicKey{N: modulus.Add(modulus, big.NewInt(1)), E: 1<<31 - 1})
	require.NoError(t, err)
	type information struct { // RFC 2986, section 4.1
		Version    int
		Subject    pkix.RDNSequence
		PublicKey  asn1.RawValue
		Attributes []asn1.RawValue `asn1:"tag:0"`
	}
	der, err := asn1.Marshal(struct {
		Information information
		Algorithm   pkix.AlgorithmIdentifier
		Signature   asn1.BitString
	}{
		information{PublicKey: asn1.RawValue{FullBytes: key}},
		pkix.AlgorithmIdentifier{Algorithm: asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 1, 11}, Parameters: asn1.NullRawValue}, // SHA-256 with RSA
		asn1.BitString{Bytes: make([]byte, (bits+7)/8), BitLength: (bits + 7) / 8 * 8},
	})
	require.NoError(t, err)
	return encode(der)
}

func testdata(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	return data
}

func decode(data []byte) []byte {
	block, _ := pem.Decode(data)
	return block.Bytes
}

func encode(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
}

func flipLastByte(request []byte) []byte {
	der := decode(request)
	der[len(der)-1] ^= 0xff
	return encode(der)
}

func indent(data []byte) []byte {
	return slices.Concat([]byte("  "), bytes.ReplaceAll(bytes.TrimSpace(data), []byte("\n"), []byte("\n  ")))
}
