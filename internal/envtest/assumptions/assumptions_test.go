// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package assumptions

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestList(t *testing.T) {
	var log Log
	log.Withdraw(Job, "unknown")
	log.Add(Assumption{Webhook, "b", "first"})
	log.Add(Assumption{Webhook, "b", "second"})
	log.Add(Assumption{Reference, "created later", ""})
	incomplete := errors.New("incomplete")
	log.BeforeList(func(context.Context) error {
		log.Add(Assumption{Webhook, "a", ""})
		log.Withdraw(Reference, "created later")
		return incomplete
	})
	got, err := log.List(t.Context())
	if diff := cmp.Diff([]Assumption{{Webhook, "a", ""}, {Webhook, "b", "first"}}, got); diff != "" || !errors.Is(err, incomplete) {
		t.Errorf("error %v, want %v; assumptions (-want +got):\n%s", err, incomplete, diff)
	}
}

func TestManyJobsHideNoOtherKind(t *testing.T) {
	var log Log
	for i := range maxPerKind + 1 {
		log.Add(Assumption{Job, fmt.Sprintf("Job %05d", i), ""})
	}
	log.Add(Assumption{Reference, "Secret a/b", "for Pod c"})
	all, err := log.List(t.Context())
	lines := Report(all)
	want := []string{
		"  Job 00009", "  and 9990 more", "These objects are missing; pods wait for all but pull secrets, unless --strict-references=false:", "  Secret a/b (for Pod c)",
	}
	if diff := cmp.Diff(want, lines[maxListed:]); diff != "" || err != nil {
		t.Errorf("error %v; the last lines (-want +got):\n%s", err, diff)
	}
	if lines := Report(nil); len(lines) > 0 {
		t.Errorf("without assumptions, the report is %q", lines)
	}
}
