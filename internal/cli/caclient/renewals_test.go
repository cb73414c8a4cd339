// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestAddRenewals(t *testing.T) {
	t.Parallel()
	// Each certificate is valid for 10 hours, and is named after its CSR.
	cert := func(csr, key, requester string, hour int64, valid bool) issuance {
		issued := time.Unix(hour*3600, 0)
		return issuance{name: csr, serial: csr, request: csr, key: key, requester: requester, issued: issued, notAfter: issued.Add(10 * time.Hour), valid: valid}
	}
	first := cert("a", "k1", "ann", 0, true)
	for name, test := range map[string]struct {
		later []issuance
		want  map[string]Renewal
	}{
		"same key, twice":          {[]issuance{cert("c", "k1", "bob", 2, true), cert("b", "k1", "bob", 1, true)}, map[string]Renewal{"a": {"c", false}, "b": {"c", false}}},
		"invalid renewal":          {[]issuance{cert("b", "k1", "ann", 1, false)}, map[string]Renewal{}},
		"new key, early":           {[]issuance{cert("b", "k2", "ann", 1, true)}, map[string]Renewal{}},
		"new key, late":            {[]issuance{cert("b", "k2", "ann", 6, true)}, map[string]Renewal{"a": {"b", true}}},
		"new key from renew":       {[]issuance{cert("a-0123abcd", "k2", "ann", 1, true)}, map[string]Renewal{"a": {"a-0123abcd", true}}},
		"new key of another user":  {[]issuance{cert("b", "k2", "bob", 6, true)}, map[string]Renewal{}},
		"one of two hosts renewed": {[]issuance{cert("b", "k2", "ann", 1, true), cert("c", "k3", "ann", 8, true)}, map[string]Renewal{"b": {"c", true}}},
	} {
		got := map[string]Renewal{}
		addRenewals(got, append(test.later, first), issuance.mayReplace)
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestReplacesDoesNotGuess(t *testing.T) {
	late := time.Unix(9*3600, 0)
	for name, test := range map[string]struct {
		previous, later issuance
		want            bool
	}{
		"from renew":            {issuance{request: "a"}, issuance{request: "a-0123abcd"}, true},
		"from renew of others":  {issuance{request: "a"}, issuance{request: "a-0123abcd", requester: "bob"}, false},
		"a login":               {issuance{request: "a", grantsAccess: true}, issuance{request: "a-0123abcd"}, false},
		"only late":             {issuance{request: "a"}, issuance{request: "a", issued: late}, false},
		"the same ACME account": {issuance{account: "x"}, issuance{account: "x"}, true},
		"another ACME account":  {issuance{account: "x"}, issuance{account: "y", issued: late}, false},
	} {
		test.previous.issued, test.previous.notAfter = time.Unix(0, 0), late.Add(time.Hour)
		if got := test.later.replaces(test.previous); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
