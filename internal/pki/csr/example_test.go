// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr_test

import (
	"context"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
)

// A custom approver runs a Queue over the pending CSRs.
func ExampleQueue() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	client := fake.NewClientset(&certificatesv1.CertificateSigningRequest{Name: "web"})
	factory := informers.NewSharedInformerFactory(client, 0)

	queue := csr.Queue{
		Name:     "example-approver",
		Informer: factory.Certificates().V1().CertificateSigningRequests().Informer(),
		Workers:  1,
		Concerns: func(request *certificatesv1.CertificateSigningRequest) bool {
			state, _ := csr.StateOf(request)
			return state == csr.Pending
		},
		Handle: func(_ context.Context, work csr.Work) (time.Duration, error) {
			// A real approver would check the CSR here, and call UpdateApproval with a copy of it.
			fmt.Println("pending:", work.CSR.Name)
			cancel()
			return 0, nil
		},
	}
	factory.StartWithContext(ctx)
	queue.Run(ctx)
	// Output:
	// pending: web
}
