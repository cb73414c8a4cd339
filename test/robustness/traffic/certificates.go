// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// certificateRequester returns a step that creates a CSR and either denies it, or approves it and waits for the certificate. For
// some CSRs, the step also acts as a second signer that races with Pinnace's signer.
func (c *client) certificateRequester() step {
	request, rivalCertificate, err := newRequestAndCertificate()
	c.must(err)
	// Require two certificates, because the first may be for a CSR that was created before counting began.
	issued := c.require("certificates issued", 2)
	type plan struct {
		decision certificatesv1.RequestConditionType
		race     bool
	}
	approve := plan{decision: certificatesv1.CertificateApproved}
	nextPlan := cycle(plan{decision: certificatesv1.CertificateDenied}, approve, plan{certificatesv1.CertificateApproved, true}, approve)
	return func(ctx context.Context) error {
		path, name, plan := c.path(history.CSRs), c.uniqueName(), nextPlan()
		patchStatus := func(subresource, status string) (history.Object, error) {
			return c.do(ctx, history.CSRs, c.rest.Patch(types.MergePatchType).AbsPath(path, name, subresource).Body([]byte(`{"status": `+status+`}`)))
		}
		body := fmt.Appendf(nil, `{"metadata": {"name": %q}, "spec": {"signerName": %q, "usages": ["digital signature", "client auth"], "request": %q}}`,
			name, c.config.SignerName, base64.StdEncoding.EncodeToString(request))
		if _, err := c.do(ctx, history.CSRs, c.rest.Post().AbsPath(path).Body(body)); err != nil {
			return err
		}
		csr, err := patchStatus("approval", fmt.Sprintf(`{"conditions": [{"type": %q, "status": "True"}]}`, plan.decision))
		if err != nil || !csr.Approved {
			return err
		}
		if plan.race {
			_, err := patchStatus("status", fmt.Sprintf(`{"certificate": %q}`, base64.StdEncoding.EncodeToString(rivalCertificate)))
			if apierrors.IsInvalid(err) {
				return nil // Pinnace's signer issued the certificate first
			}
			return err
		}
		for csr.Certificate == "" {
			c.pause(ctx, 100*time.Millisecond)
			if csr, err = c.do(ctx, history.CSRs, c.rest.Get().AbsPath(path, name)); err != nil {
				return err
			}
		}
		issued()
		return nil
	}
}

func newRequestAndCertificate() (request, certificate []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	selfSigned, err := cert.NewSelfSignedCACert(cert.Config{CommonName: "rival"}, key)
	if err != nil {
		return nil, nil, err
	}
	request, err = cert.MakeCSR(key, &pkix.Name{CommonName: "robustness"}, nil, nil)
	return request, pem.EncodeToMemory(&pem.Block{Type: cert.CertificateBlockType, Bytes: selfSigned.Raw}), err
}
