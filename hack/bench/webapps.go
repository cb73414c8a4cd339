// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"
)

// webApps returns objects that differ from each other, and that leave out every field that has a default.
func webApps(group string) collection {
	return collection{"/apis/" + group + "/v1/namespaces/" + present + "/webapps", "app", func(name string, number int, turn string) []byte {
		return fmt.Appendf(nil, `{"apiVersion": "%[1]s/v1", "kind": "WebApp", "metadata": {"name": %[2]q, "labels": {"app": %[2]q, "team": "bench"}},
"spec": {"image": "registry.example/%[2]s:1.%[3]s", "host": "%[2]s.apps.example.com", "maxReplicas": %[4]d,
"ports": [{"name": "http", "port": 8080}, {"name": "metrics", "port": 9090}],
"env": [{"name": "LOG_LEVEL", "value": "info"}, {"name": "DATABASE_URL", "value": "postgres://db.example.com/%[2]s"}, {"name": "REGION", "value": "eu-north-1"}],
"args": ["serve", "--config=/etc/%[2]s/config.yaml"], "limits": {"cpu": "500m", "memory": "256Mi"},
"nodeSelector": {"kubernetes.io/os": "linux"}, "probe": {"path": "/healthz"}}}`, group, name, turn, 2+number%20)
	}}
}

// A server has storedWebApps after the workloads have added createdWebApps to its seed.
const (
	storedWebApps  = 10_000
	createdWebApps = 1000
)

func scaledWebApps(count int, share float64) int {
	return min(max(1, int(float64(count)*share)), storedWebApps)
}

// webAppWorkloads returns the workloads of "bench crd". They depend on each other, and run in this order on one server.
func webAppWorkloads(profile bool) []workload {
	measure := func(count, workers int, newRequest func(c collection, i int) request) func(context.Context, *session) error {
		return func(ctx context.Context, s *session) error {
			requests := make([]request, scaledWebApps(count, s.share))
			for i := range requests {
				requests[i] = newRequest(*s.server.webApps, i)
			}
			var profiling errgroup.Group
			if profile {
				profiling.Go(func() error { return s.writeCPUProfile(ctx, filepath.Join("bin", "crd-"+s.workload+".pprof")) })
			}
			err := s.cpuCost(len(requests), func() error { return s.user.closedLoop(ctx, workers, requests) })
			return errors.Join(err, profiling.Wait())
		}
	}
	return []workload{
		{"rules", "Checks that the server applies the defaults and enforces the rules.", checkWebAppRules},
		{"create", "Creates WebApps until there are 10,000.", measure(createdWebApps, 16, collection.create)},
		{"apply", "Server-side apply of the whole object, with another image.", measure(createdWebApps/2, 16, func(c collection, i int) request {
			// As the creator, so that the object keeps one field manager.
			return request{method: http.MethodPatch, path: c.object(i) + "?fieldManager=bench&force=true", contentType: applyType, body: c.body(c.name(i), i, "1")}
		})},
		{"get", "A consistent read of one WebApp.", measure(createdWebApps, 16, func(c collection, i int) request {
			return request{method: http.MethodGet, path: c.object(i)}
		})},
		{"after the writes", "With 10,000 WebApps, including garbage that has not been collected.", afterReads},
		{"list", "Consistent lists of all WebApps, without paging.", measure(4, 1, func(c collection, _ int) request {
			return request{method: http.MethodGet, path: c.path}
		})},
		{"after the lists", "Directly after the lists.", afterWebAppLists},
	}
}

// checkWebAppRules fails if a server skips work that the others do.
func checkWebAppRules(ctx context.Context, s *session) error {
	valid := s.server.webApps.create(0)
	valid.path += "?dryRun=All"
	response, err := s.user.read(ctx, valid)
	if err != nil {
		return err
	}
	var stored struct{ Spec struct{ Strategy string } }
	if err := json.Unmarshal(response, &stored); err != nil || stored.Spec.Strategy != "Rolling" {
		return errors.Join(err, fmt.Errorf("the response lacks a default: %s", response))
	}
	for from, to := range map[string]string{
		`"maxReplicas"`: `"minReplicas": 99, "maxReplicas"`,
		`"host": "`:     `"host": "-`,
		`9090`:          `90900`,
		`"metrics"`:     `"http"`,
	} {
		invalid := valid
		invalid.body = []byte(strings.Replace(string(valid.body), from, to, 1))
		if err := s.user.do(ctx, invalid); err == nil || !strings.Contains(err.Error(), "422 Unprocessable Entity") {
			return errors.Join(err, fmt.Errorf("an object with %s did not get status 422", to))
		}
	}
	return nil
}

func afterWebAppLists(ctx context.Context, s *session) error {
	if err := s.recordMemory(); err != nil {
		return err
	}
	found, err := s.user.count(ctx, *s.server.webApps)
	if err == nil && found != storedWebApps {
		return fmt.Errorf("the list has %d objects, not %d", found, storedWebApps)
	}
	return err
}

// writeCPUProfile profiles the server for the next 10 seconds.
func (s *session) writeCPUProfile(ctx context.Context, path string) error {
	profile, err := s.admin.read(ctx, request{method: http.MethodGet, path: "/debug/pprof/profile?seconds=10"})
	if err != nil {
		return err
	}
	return os.WriteFile(path, profile, 0o644)
}
