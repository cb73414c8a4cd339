// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

var (
	seed        = flag.Uint64("seed", 1, "seed of the generated cases")
	signerCount = flag.Int("signers", 100, "number of generated CA chains and policies")
)

const requestsPerSigner = 15

func TestIssuedCertificates(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Fatalf("this test needs openssl: %v", err)
	}
	total, issued, features := *signerCount*requestsPerSigner, 0, map[string]int{}
	for i := range *signerCount {
		g := generator{rand.New(rand.NewPCG(*seed, uint64(i)))}
		c, policy := g.chain(), g.policy()
		loaded, err := load(t, g, c, policy)
		if err != nil {
			if !c.suspect {
				t.Errorf("signer %d: %v", i, err)
			}
			continue
		}
		for j := range requestsPerSigner {
			r := g.request(policy)
			t.Run(fmt.Sprintf("signer%d-csr%d", i, j), func(t *testing.T) {
				if leaf := issueAndCheck(t, loaded.Find(signerName), c, policy, r); leaf != nil {
					issued++
					countFeatures(features, c, policy, r, leaf)
				}
			})
		}
	}

	// Check how many CSRs got a certificate: a signer that refuses all CSRs, or all unusual CSRs, would pass the checks above.
	t.Logf("seed %d: issued %d of %d, with %v", *seed, issued, total, features)
	if issued < total/3 || issued > total*4/5 {
		t.Errorf("issued %d of %d, want between one third and four fifths", issued, total)
	}
	others := []string{"RSA", "ECDSA", "Ed25519", "CA", "constrained CA", "three CAs", "multi-valued RDN", "empty subject", "dropped names"}
	for _, feature := range slices.Concat(standardAttributes, extraAttributes, standardSANs, extraSANs, others) {
		if features[feature] == 0 {
			t.Errorf("no issued certificate covers the feature %s", feature)
		}
	}
}

func load(t *testing.T, g generator, c chain, policy signers.Signer) (*signing.Signers, error) {
	var bundle []byte
	for _, i := range g.Perm(len(c.certificates)) {
		bundle = append(bundle, encodePEM("CERTIFICATE", c.certificates[i].Raw)...)
	}
	key := encodePEM("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(c.key)))
	config := signers.Default()
	config.Authorities = []signers.Authority{{Name: policy.Authority, CertificateFile: writeFile(t, bundle), KeyFile: writeFile(t, key)}}
	config.Signers = []signers.Signer{policy}
	return signing.New(t.Context(), config, signing.Options{})
}

// issueAndCheck requests a certificate, checks it and returns it. It returns nil if the signer refuses the request.
func issueAndCheck(t *testing.T, signer *signing.Signer, c chain, policy signers.Signer, r request) *x509.Certificate {
	result, err := signer.Issue(r.csr())
	if refusal, ok := errors.AsType[*signing.Refusal](err); ok && refusal.Reason != "" && refusal.Message != "" {
		t.Log("refused:", refusal)
		return nil
	}
	defer func() {
		if t.Failed() {
			t.Logf("seed: %d\nrequest: %+v\npolicy: %+v\n%s", *seed, r, policy, result.Chain)
		}
	}()
	if err != nil {
		t.Fatalf("the signer failed instead of issuing a certificate or refusing the CSR: %v", err)
	}
	issued, err := cert.ParseCertsPEM(result.Chain)
	if err != nil {
		t.Fatal(err)
	}
	checkIdentity(t, policy, r, issued[0], result.DroppedNames)
	checkPolicy(t, policy, r, issued[0])
	checkGo(t, c.certificates[0], issued)
	checkOpenSSL(t, c, issued[0], result.Chain)
	checkZlint(t, issued[0])
	return issued[0]
}

func countFeatures(counts map[string]int, c chain, policy signers.Signer, r request, leaf *x509.Certificate) {
	n := allowedNames(policy, r)
	features := map[string]bool{
		leaf.PublicKeyAlgorithm.String(): true, "CA": leaf.IsCA, "three CAs": len(c.certificates) == 3,
		"empty subject": len(n.subject) == 0, "dropped names": n.dropped,
		"constrained CA":   extensionValue(c.certificates[0], "2.5.29.30") != nil,
		"multi-valued RDN": len(leaf.Subject.Names) > len(n.subject),
	}
	for _, s := range n.sans {
		features[s.kind] = true
	}
	for name, id := range attributeOIDs {
		for _, a := range leaf.Subject.Names {
			features[name] = features[name] || a.Type.String() == id
		}
	}
	for feature, present := range features {
		if present {
			counts[feature]++
		}
	}
}

func writeFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.pem")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
