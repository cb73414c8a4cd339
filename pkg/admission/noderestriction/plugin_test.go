// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package noderestriction_test

import (
	"crypto/x509/pkix"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/pkg/admission/noderestriction"
)

// attempt is a test case: an admission request and its expected error. The user defaults to the node "a".
type attempt struct {
	user      user.Info
	operation admission.Operation // defaults to Create
	resource  schema.GroupVersionResource
	namespace string
	object    runtime.Object
	want      string
}

// The expected error messages are the same as those of upstream's NodeRestriction plugin.
func TestPlugin(t *testing.T) {
	t.Parallel()
	const (
		kubelet = certificatesv1.KubeAPIServerClientKubeletSignerName
		serving = certificatesv1.KubeletServingSignerName
	)
	csrs, leases := certificatesv1.SchemeGroupVersion.WithResource("certificatesigningrequests"), coordinationv1.SchemeGroupVersion.WithResource("leases")
	own, others := gen.WithRequest(gen.RequestFor(t, pkix.Name{CommonName: "system:node:a"})), gen.WithRequest(gen.RequestFor(t, pkix.Name{CommonName: "system:node:b"}))
	lease := func(name string) runtime.Object {
		return &coordinationv1.Lease{Name: name}
	}
	const noRequest = `certificatesigningrequests.certificates.k8s.io "x" is forbidden: `
	const noLease = `leases.coordination.k8s.io "x" is forbidden: `
	const (
		notItsOwn = noLease + "can only access node lease with the same name as the requesting node"
		namespace = "kube-node-lease"
	)
	for name, test := range map[string]attempt{
		"a client certificate of its own":    {resource: csrs, object: gen.CSR("x", own, gen.WithSigner(kubelet))},
		"a serving certificate of its own":   {resource: csrs, object: gen.CSR("x", own, gen.WithSigner(serving))},
		"another node's client certificate":  {resource: csrs, object: gen.CSR("x", others, gen.WithSigner(kubelet)), want: noRequest + "can only create a node CSR with CN=system:node:a"},
		"another node's serving certificate": {resource: csrs, object: gen.CSR("x", others, gen.WithSigner(serving)), want: noRequest + "can only create a node CSR with CN=system:node:a"},
		"a CSR for another signer":           {resource: csrs, object: gen.CSR("x", others, gen.WithSigner("example.com/a"))},
		"an update of a request":             {operation: admission.Update, resource: csrs, object: gen.CSR("x", others, gen.WithSigner(kubelet))},
		"unparsable request": {
			resource: csrs, object: gen.CSR("x", gen.WithRequest([]byte("x")), gen.WithSigner(kubelet)),
			want: noRequest + "unable to parse csr: PEM block type must be CERTIFICATE REQUEST",
		},
		"an object of another type": {resource: csrs, object: lease("a"), want: noRequest + "unexpected type *v1.Lease"},
		"a node name without the nodes group": {
			user: &user.DefaultInfo{Name: "system:node:a", Groups: []string{"system:masters"}}, resource: csrs, object: gen.CSR("x", others, gen.WithSigner(kubelet)),
		},
		"the nodes group without a node name": {
			user: &user.DefaultInfo{Name: "a", Groups: []string{"system:nodes"}}, resource: csrs, object: gen.CSR("x", others, gen.WithSigner(kubelet)),
		},
		"a node without a name": {
			user: &user.DefaultInfo{Name: "system:node:", Groups: []string{"system:nodes"}}, resource: csrs, object: gen.CSR("x", own, gen.WithSigner(kubelet)),
			want: noRequest + `could not determine node from user "system:node:"`,
		},
		"its own Lease":                     {resource: leases, namespace: namespace, object: lease("a")},
		"another node's Lease":              {resource: leases, namespace: namespace, object: lease("b"), want: notItsOwn},
		"an update of another node's Lease": {operation: admission.Update, resource: leases, namespace: namespace, object: lease("a"), want: notItsOwn},
		"a Lease in another namespace":      {resource: leases, namespace: "default", object: lease("a"), want: noLease + `can only access leases in the "kube-node-lease" system namespace`},
		"an object that is not a Lease":     {resource: leases, namespace: namespace, object: gen.CSR("x"), want: noLease + "unexpected type *v1.CertificateSigningRequest"},
		"an unrestricted kind":              {resource: schema.GroupVersionResource{Resource: "namespaces"}, object: lease("b")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.user == nil {
				test.user = &user.DefaultInfo{Name: "system:node:a", Groups: []string{"system:nodes"}}
			}
			if test.operation == "" {
				test.operation = admission.Create
			}
			got := ""
			if err := noderestriction.New().Admit(t.Context(), admission.NewAttributesRecord(
				test.object, nil, schema.GroupVersionKind{}, test.namespace, "x", test.resource, "", test.operation, nil, false, test.user), nil); err != nil {
				got = err.Error()
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
