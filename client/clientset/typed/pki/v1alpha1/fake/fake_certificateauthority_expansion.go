// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fake has the fake clients of pki.pinnace.dev. The subresources of a CA need a reactor.
package fake

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/testing"

	typedpki "github.com/pinnace-io/pinnace/client/clientset/typed/pki/v1alpha1"
)

func (c *fakeCertificateAuthorities) GetCRL(_ context.Context, name string) ([]byte, error) {
	return c.invokePEM("get", "crl", name)
}

func (c *fakeCertificateAuthorities) CreateCSR(_ context.Context, name string, _ typedpki.CSROptions) ([]byte, error) {
	return c.invokePEM("create", "csr", name)
}

func (c *fakeCertificateAuthorities) Import(_ context.Context, name string, _ []byte, _ typedpki.ImportOptions) ([]byte, error) {
	return c.invokePEM("create", "import", name)
}

// invokePEM records a generic action, whose value is the CA's name. The tracker would store the body of a create action.
func (c *fakeCertificateAuthorities) invokePEM(verb, subresource, name string) ([]byte, error) {
	action := testing.ActionImpl{Verb: verb, Resource: c.Resource(), Subresource: subresource}
	response, err := c.Fake.Invokes(testing.GenericActionImpl{ActionImpl: action, Value: name}, nil)
	if err != nil {
		return nil, err
	}
	pem, ok := response.(*runtime.Unknown)
	if !ok {
		return nil, fmt.Errorf("the fake has no keys: add a reactor for certificateauthorities/%s that returns a *runtime.Unknown", subresource)
	}
	return pem.Raw, nil
}
