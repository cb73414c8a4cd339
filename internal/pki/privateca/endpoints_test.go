// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"reflect"
	"testing"

	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	csrstorage "github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest/storage"
)

// k8s.io/apiserver detects optional interfaces by type assertion, so the wrapper around the CSR status endpoint must keep all of
// that endpoint's methods.
func TestWrappedStatusEndpointKeepsAllMethods(t *testing.T) {
	t.Parallel()
	const status = "certificatesigningrequests/status"
	generated := &csrstorage.StatusREST{}
	storage := map[string]rest.Storage{status: generated}
	require.NoError(t, (&services{checker: &grants.Checker{}}).extendEndpoints("certificates.k8s.io", storage, nil))
	wrapper := reflect.TypeOf(storage[status])
	if wrapper == reflect.TypeOf(generated) {
		t.Fatal("the status endpoint was not wrapped")
	}
	for method := range reflect.TypeOf(generated).Methods() {
		if name := method.Name; !hasMethod(wrapper, name) {
			t.Errorf("the wrapper lacks method %s", name)
		}
	}
}

func hasMethod(of reflect.Type, name string) bool {
	_, ok := of.MethodByName(name)
	return ok
}
