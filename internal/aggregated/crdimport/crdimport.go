// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package crdimport copies a group's custom resources from the host cluster to the server's storage, before the server takes the
// group over from its CustomResourceDefinitions.
//
// It bypasses the API, which would assign new UIDs. The host's garbage collector deletes the dependents of an owner that it cannot
// find, so the server must not start while its copy is incomplete.
package crdimport

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/client-go/dynamic"

	"github.com/pinnace-io/pinnace/internal/progress"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// incomplete is the record of an import that has begun to write. A complete import records the digest of what it stored.
const incomplete = "incomplete"

// Importer imports one group. Pass the result of RESTOptions to the group's storage function, and then call Run.
type Importer struct {
	Group  resource.Group
	Scheme *scheme.Scheme
	// Host is a client of kube-apiserver.
	Host dynamic.Interface
	// Uncached opens the storage that the import writes to.
	Uncached generic.StorageDecorator
	// KV and EtcdPrefix locate the record of the import.
	KV         clientv3.KV
	EtcdPrefix string

	// stores holds the storage of each resource, by plural.
	stores map[string]store
}

// Run makes the stored objects equal to the custom resources. It changes nothing once the cluster routes the group to a Service.
// The server must not serve the group if Run fails.
func (i *Importer) Run(ctx context.Context) error {
	routed, err := i.routedAPIService(ctx)
	if err != nil {
		return err
	}
	var sources []source
	if routed == "" {
		if sources, err = i.findSources(ctx); err != nil {
			return err
		}
	}
	if len(sources) > 0 {
		return i.copy(ctx, sources)
	}
	switch record, err := i.readRecord(ctx); {
	case err != nil:
		return err
	case record != "" && record != incomplete:
		return nil
	case routed != "":
		return fmt.Errorf("APIService %s already refers to a Service, but this database has no complete import: "+
			"return the APIService to kube-apiserver, or remove the flag if the objects come from a backup", routed)
	default:
		return errors.New("the cluster has no served CustomResourceDefinition for this group's resources")
	}
}

func (i *Importer) copy(ctx context.Context, sources []source) error {
	logger := progress.Logger(ctx)
	for n := range sources {
		s := &sources[n]
		logger.Info("Reading custom resources", "resource", s.name())
		if err := i.read(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s.name(), err)
		}
	}
	if err := i.checkOverwrite(ctx, sources); err != nil {
		return err
	}
	if err := i.writeRecord(ctx, incomplete); err != nil {
		return err
	}
	for _, s := range sources {
		if err := s.store.replace(ctx, s.objects); err != nil {
			return fmt.Errorf("storing %s: %w", s.name(), err)
		}
		logger.Info("Imported custom resources", "resource", s.name(), "count", len(s.objects))
	}
	digest, _, err := digestOf(ctx, sources)
	if err != nil {
		return err
	}
	return i.writeRecord(ctx, digest)
}

// checkOverwrite fails if the storage has anything but the unchanged result of an earlier import.
func (i *Importer) checkOverwrite(ctx context.Context, sources []source) error {
	digest, count, err := digestOf(ctx, sources)
	if err != nil {
		return err
	}
	record, err := i.readRecord(ctx)
	if err != nil || record == digest || record == incomplete || count == 0 {
		return err
	}
	return errors.New("the database has objects that were written through this server, and an import would replace them: " +
		"route the group's APIServices to this server to keep them, or start with an empty database")
}

// digestOf identifies the stored revision of every object, and counts the objects.
func digestOf(ctx context.Context, sources []source) (string, int, error) {
	var lines []string
	for _, s := range sources {
		stored, err := s.store.list(ctx)
		if err != nil {
			return "", 0, fmt.Errorf("reading the stored %s: %w", s.name(), err)
		}
		for key, resourceVersion := range stored {
			lines = append(lines, key+" "+resourceVersion)
		}
	}
	slices.Sort(lines)
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, lines))), len(lines), nil
}

// recordKey cannot be the key of an object, because no group or resource name has an underscore.
func (i *Importer) recordKey() string {
	return path.Join("/", i.EtcdPrefix, "crd_imports", i.Group.Name)
}

func (i *Importer) readRecord(ctx context.Context) (string, error) {
	response, err := i.KV.Get(ctx, i.recordKey())
	if err != nil {
		return "", fmt.Errorf("reading the record of the import: %w", err)
	}
	if len(response.Kvs) == 0 {
		return "", nil
	}
	return string(response.Kvs[0].Value), nil
}

func (i *Importer) writeRecord(ctx context.Context, record string) error {
	if _, err := i.KV.Put(ctx, i.recordKey(), record); err != nil {
		return fmt.Errorf("recording the import: %w", err)
	}
	return nil
}
