// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"fmt"
	"strings"
	"testing"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestStoppedGroupsByReason(t *testing.T) {
	credentials := make([]pkiv1alpha1.ACMECredential, 4)
	for i, reason := range []string{"Restored", "", "CAReplaced", "Restored"} {
		credentials[i].Name, credentials[i].Status.Grant.Reason = fmt.Sprint("c", i), reason
	}
	if got, want := fmt.Sprint(ReportCredentials(credentials).Stopped()), "[ACME credentials c0, c3 ACME credential c2]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestJoinNamesIsBounded(t *testing.T) {
	if got := JoinNames(make([]string, maxNames+7)); !strings.HasSuffix(got, " and 7 more") {
		t.Errorf("got %q", got)
	}
}
