// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/server"
)

// Feature makes an aggregated server copy the custom resources of the named groups from its host, before it serves them.
func Feature(groups []string) server.Feature {
	return server.Feature{
		Configure: func(s *server.Settings) error {
			for i, group := range s.Available {
				s.Available[i].ReplacesCRDs = slices.Contains(groups, group.Name)
			}
			return nil
		},
		New: func(_ context.Context, core *server.Core) (server.Parts, error) {
			if core.Settings.Aggregated == nil || len(groups) == 0 {
				return server.Parts{}, nil
			}
			return newParts(core, groups)
		},
	}
}

func newParts(core *server.Core, groups []string) (server.Parts, error) {
	config := rest.CopyConfig(core.HostConfig)
	config.QPS = -1 // the import sends one request at a time
	host, err := dynamic.NewForConfig(config)
	if err != nil {
		return server.Parts{}, fmt.Errorf("--kubeconfig: %w", err)
	}
	var importers []*Importer
	decorators := map[string]server.Decorator{}
	for _, group := range core.Groups {
		if slices.Contains(groups, group.Name) {
			importer := &Importer{
				Group: group.Group, Scheme: core.Scheme, Host: host, Uncached: core.Backend.Uncached(), KV: core.Backend.KV(), EtcdPrefix: core.Settings.EtcdPrefix(),
			}
			importers, decorators[group.Name] = append(importers, importer), importer.Decorate
		}
	}
	return server.Parts{ForGroup: decorators, BeforeServing: func(ctx context.Context) error {
		for _, importer := range importers {
			if err := importer.Run(ctx); err != nil {
				return fmt.Errorf("--import-crds=%s: %w", importer.Group.Name, err)
			}
		}
		return nil
	}}, nil
}
