// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clientset_test

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

// This example lists the issued certificates. To use a real server, create the client with clientset.NewForConfig.
func Example() {
	var client clientset.Interface = fake.NewSimpleClientset(&pkiv1alpha1.IssuedCertificate{
		Name: "3f1a6c0d9b2e4a57",
		Spec: pkiv1alpha1.IssuedCertificateSpec{SerialNumber: "3f1a6c0d9b2e4a57", Subject: "CN=web", SignerName: "example.com/web"},
	})

	list, err := client.PKIV1alpha1().IssuedCertificates().List(context.Background(), metav1.ListOptions{})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, certificate := range list.Items {
		fmt.Println(certificate.Spec.SerialNumber, certificate.Spec.Subject, certificate.Spec.SignerName)
	}
	// Output: 3f1a6c0d9b2e4a57 CN=web example.com/web
}
