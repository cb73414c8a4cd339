// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"path"
	"path/filepath"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
)

// removeTokens deletes all EnrollmentTokens from the restored database. Any of them may have been used or deleted since the backup.
func (m *trustMerger) removeTokens() error {
	dir := filepath.Join(m.restored, datadir.EtcdDir)
	custom := readCustomPrefixes(dir)
	isToken := func(key string) bool {
		parent := path.Dir(key)
		return path.Base(parent) == "enrollmenttokens" && strings.HasPrefix(path.Base(path.Dir(parent)), "pki.") && !custom.contains(key)
	}
	tokens := map[string]*mvccpb.KeyValue{}
	if err := dbfile.Read(dir, isToken, func(kv *mvccpb.KeyValue) {
		tokens[string(kv.Key)] = &mvccpb.KeyValue{CreateRevision: kv.CreateRevision, ModRevision: kv.ModRevision, Version: kv.Version}
	}); err != nil || len(tokens) == 0 {
		return err
	}
	writer, err := dbfile.NewWriter(dir)
	if err != nil {
		return err
	}
	for key, stored := range tokens {
		writer.Put(key, nil, stored)
	}
	m.notef("Enrollment tokens are not restored, because they may have been used. The backup had %d.", len(tokens))
	return writer.Close()
}
