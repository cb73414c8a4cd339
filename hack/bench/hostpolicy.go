// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// allowedRegistry is the value in the policy's parameter; see hostPolicies.
const allowedRegistry = "registry.example/"

// checkPolicy creates a few DaemonSets, and checks that the policy denies another because of its parameter. Otherwise a server
// could save memory by ignoring the policy.
func checkPolicy(ctx context.Context, c *client) error {
	const count = 5
	allowed := renamedDaemonSets(allowedRegistry)
	// A ready server may still be loading the parameters, and rejects writes until it has them.
	probe := allowed.create(0)
	probe.path += "?dryRun=All"
	var last error
	if err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 2*time.Minute, true, func(context.Context) (bool, error) {
		last = c.do(ctx, probe)
		return last == nil, nil
	}); err != nil {
		return fmt.Errorf("waiting for a DaemonSet to be admitted: %w", errors.Join(err, last))
	}
	for i := range count {
		if err := c.do(ctx, allowed.create(i)); err != nil {
			return err
		}
	}
	err := c.do(ctx, renamedDaemonSets("other.example/").create(count))
	if err == nil {
		return errors.New("the policy admitted a DaemonSet that its parameter forbids")
	}
	if !strings.Contains(err.Error(), "images must come from "+allowedRegistry) {
		return fmt.Errorf("a DaemonSet was rejected, but not because of the policy's parameter: %w", err)
	}
	return nil
}
