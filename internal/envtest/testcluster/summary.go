// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

const (
	summaryTimeout = 30 * time.Second
	// maxWorkloadWait is the time that the controllers get for the last writes of a command.
	maxWorkloadWait = 2 * time.Second
	pollPeriod      = 25 * time.Millisecond
)

// Summary returns lines that say which workloads are not ready or have no pods. If the command failed, they also have the workloads
// that may only need more time, those that were deleted, and the deletions that are stuck. With an error, they may be incomplete.
func (c *Cluster) Summary(ctx context.Context, failed bool) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), summaryTimeout)
	defer cancel()
	client, err := c.newClient()
	if err != nil {
		return nil, err
	}
	s, err := awaitWorkloads(ctx, client)
	if err != nil {
		return nil, err
	}
	sources, sourcesErr := c.unprojected(ctx, client)
	unready := append(sources, s.explainUnready(failed)...)
	lines := slices.Concat(
		assumptions.Section("Not ready in the test cluster:", unready, finding.lines),
		assumptions.Section("Without pods in the test cluster:", s.idle(), finding.lines),
	)
	if !failed {
		return lines, sourcesErr
	}
	stuck, err := stuckDeletions(ctx, c.loopback)
	return slices.Concat(lines,
		assumptions.Section("Had pods that never started, and were deleted or rolled back:", c.history.explain(s, unready), finding.lines),
		assumptions.Section("Not deleted yet:", stuck, finding.lines),
	), errors.Join(sourcesErr, err)
}

func (c *Cluster) newClient() (*kubernetes.Clientset, error) {
	config := rest.CopyConfig(c.loopback) // the command may have changed the kubeconfig
	config.ContentType = runtime.ContentTypeProtobuf
	return kubernetes.NewForConfig(config)
}

// awaitWorkloads waits even for a workload with a stated cause, because some causes pass, such as a claim that is not bound yet.
func awaitWorkloads(ctx context.Context, client kubernetes.Interface) (snapshot, error) {
	deadline := time.Now().Add(maxWorkloadWait)
	for {
		s, err := takeSnapshot(ctx, client)
		if err != nil || len(s.unready()) == 0 || time.Now().After(deadline) {
			return s, err
		}
		time.Sleep(pollPeriod)
	}
}

// finding is an object, such as "Deployment default/web", with an optional state and cause.
type finding struct{ object, state, cause string }

func (f finding) lines() []string {
	lines := []string{strings.TrimSuffix(f.object+": "+f.state, ": ")}
	if f.cause != "" {
		lines = append(lines, "  "+f.cause)
	}
	return lines
}
