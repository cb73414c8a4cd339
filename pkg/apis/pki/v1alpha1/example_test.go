// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// This example registers the types in a scheme, which is also what controller-runtime's client needs, and decodes a
// manifest with it.
func Example() {
	const manifest = `
apiVersion: pki.pinnace.dev/v1alpha1
kind: IssuedCertificate
metadata: {name: 3f1a6c0d9b2e4a57}
spec: {subject: CN=web, signerName: example.com/web}
`
	scheme := runtime.NewScheme()
	if err := v1alpha1.Install(scheme); err != nil {
		fmt.Println(err)
		return
	}
	var certificate v1alpha1.IssuedCertificate
	decoder := serializer.NewCodecFactory(scheme).UniversalDeserializer()
	if err := runtime.DecodeInto(decoder, []byte(manifest), &certificate); err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(certificate.Spec.Subject, "from", certificate.Spec.SignerName)
	// Output: CN=web from example.com/web
}
