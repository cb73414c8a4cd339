// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/certificate/csr"
)

// runSelfApprover gets many certificates as Istio does: it creates, approves, watches and deletes each CSR, and retries no write.
func (r requester) runSelfApprover(ctx context.Context) error {
	const (
		workers   = 5
		perWorker = 10
	)
	var wg sync.WaitGroup
	errs := make([]error, workers)
	for worker := range workers {
		wg.Go(func() {
			// The pauses give an approval rule time to act first, which would cause a conflict.
			pause := time.Duration(worker) * 100 * time.Millisecond
			for i := 0; i < perWorker && errs[worker] == nil; i++ {
				errs[worker] = r.selfApprove(ctx, fmt.Sprintf("workload-%d-%d.clients.svc", worker, i), pause)
			}
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	fmt.Println("issued", workers*perWorker)
	return nil
}

func (r requester) selfApprove(ctx context.Context, dnsName string, pause time.Duration) error {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	request, err := cert.MakeCSRFromTemplate(key, template(dnsName))
	if err != nil {
		return err
	}
	csrs := r.client.CertificatesV1().CertificateSigningRequests()
	created, err := csrs.Create(ctx, &certificatesv1.CertificateSigningRequest{
		GenerateName: "workload-",
		Spec:         certificatesv1.CertificateSigningRequestSpec{SignerName: r.signer, Request: request, Usages: usages()},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	time.Sleep(pause)
	created.Status.Conditions = append(created.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "SelfApproved",
	})
	if _, err := csrs.UpdateApproval(ctx, created.Name, created, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("approving %s: %w", created.Name, err)
	}
	issued, err := csr.WaitForCertificate(ctx, r.client, created.Name, created.UID)
	if err != nil {
		return fmt.Errorf("waiting for %s: %w", created.Name, err)
	}
	chain, err := cert.ParseCertsPEM(issued)
	if err != nil {
		return err
	}
	return errors.Join(r.verify(chain[0], dnsName), csrs.Delete(ctx, created.Name, metav1.DeleteOptions{}))
}
