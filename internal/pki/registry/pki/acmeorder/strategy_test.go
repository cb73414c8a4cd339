// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmeorder

import (
	"testing"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestOrderHasOneOutcome(t *testing.T) {
	type order = pkiv1alpha1.ACMEOrder
	issued, deactivated := pkiv1alpha1.ACMEOrderStatus{SerialNumber: "1"}, pkiv1alpha1.ACMEOrderStatus{Deactivated: true}
	for name, test := range map[string]struct {
		old, updated order
		valid        bool
	}{
		"finalize":                    {order{}, order{Status: issued}, true},
		"finalize after deactivation": {order{Status: deactivated}, order{Status: issued}, false},
		"clear the outcome":           {order{Status: issued}, order{}, false},
		"add a name":                  {order{}, order{Spec: pkiv1alpha1.ACMEOrderSpec{Names: []string{"a.test"}}}, false},
	} {
		if errs := NewStrategy().ValidateUpdate(t.Context(), &test.updated, &test.old); (len(errs) == 0) != test.valid {
			t.Errorf("%s: errors are %v, want valid=%t", name, errs, test.valid)
		}
	}
}
