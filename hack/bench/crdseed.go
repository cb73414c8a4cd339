// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/lease"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/util/uuid"
)

// seed holds the WebApps that a server has before the measurements. Creating them through the API would take most of a run.
type seed struct {
	group   string
	objects []*mvccpb.KeyValue
	// dir is the data directory of a standalone server that has the objects.
	dir string
}

// newSeed makes n copies of a WebApp as the server would store it, with their own names, values and UIDs.
func newSeed(ctx context.Context, dir, group string, n int) (seed, error) {
	result, apps := seed{group: group, dir: filepath.Join(dir, group)}, webApps(group)
	if err := os.Mkdir(result.dir, 0o700); err != nil {
		return result, err
	}
	s, err := newSession(ctx, serving(group, pinnace("seed", webAppServer)), result.dir, 1)
	if err != nil {
		return result, err
	}
	create := apps.create(0)
	create.path += "?dryRun=All"
	original, err := s.user.read(ctx, create)
	if err := errors.Join(err, s.close(ctx)); err != nil {
		return result, err
	}
	for i := range n {
		name := apps.name(storedWebApps + i) // the workloads create the lower numbers
		value := bytes.ReplaceAll(original, []byte(apps.name(0)), []byte(name))
		copy(uidPattern.Find(value), uuid.NewUUID())
		result.objects = append(result.objects, &mvccpb.KeyValue{Key: []byte("/registry/" + group + "/webapps/" + present + "/" + name), Value: value})
	}
	store, closeStore := openDatabase(result.dir)
	for _, object := range result.objects {
		store.Put(object.Key, object.Value, lease.NoLease)
	}
	return result, closeStore()
}

// inEmbeddedEtcd returns a standalone server that has the objects.
func (s seed) inEmbeddedEtcd(name, program string) contender {
	return serving(s.group, contender{name, func(ctx context.Context, dir string) (*server, error) {
		if err := copyPrivate(s.dir, dir); err != nil {
			return nil, err
		}
		return startPinnace(ctx, program, dir, commonArgs()...)
	}})
}

// inExternalEtcd adds the objects to the etcd of a server once that has started.
func (s seed) inExternalEtcd(c contender) contender {
	return serving(s.group, contender{c.name, func(ctx context.Context, dir string) (*server, error) {
		running, err := c.start(ctx, dir)
		if err != nil {
			return nil, err
		}
		if err := s.put(ctx, running.etcd); err != nil {
			return nil, errors.Join(err, running.close(context.WithoutCancel(ctx)))
		}
		return running, nil
	}})
}

func (s seed) put(ctx context.Context, endpoint string) (err error) {
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, etcd.Close()) }()
	for objects := range slices.Chunk(s.objects, 100) {
		var puts []clientv3.Op
		for _, object := range objects {
			puts = append(puts, clientv3.OpPut(string(object.Key), string(object.Value)))
		}
		if _, err := etcd.Txn(ctx).Then(puts...).Commit(); err != nil {
			return err
		}
	}
	return nil
}
