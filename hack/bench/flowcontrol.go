// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"slices"
)

func measureFlowControl(ctx context.Context, args []string) error {
	set, f := newFlags("bench flowcontrol", defaultRun())
	_ = set.Parse(args) // exits on error
	off := func(ctx context.Context, dir string) (*server, error) {
		return startPinnace(ctx, program, dir, append(commonArgs(), "--enable-priority-and-fairness=false")...)
	}
	f.contenders, f.skipLatency = []contender{{"APF off", off}, pinnace("APF on", program)}, true
	f.parts = selectWorkloads(func(name string) bool {
		return slices.Contains([]string{"5,000 idle watches", "GET CSR", "LIST 1,000 DaemonSets, JSON", "create CSR"}, name)
	})
	return f.publish(ctx, "make bench-flowcontrol")
}
