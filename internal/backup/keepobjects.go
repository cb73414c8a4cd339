// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
)

// The resources that a restore carries over from the replaced database.
const (
	revocations  = etcdkeys.Revocations
	records      = etcdkeys.Records
	authorities  = etcdkeys.Authorities
	trustBundles = "clustertrustbundles"
)

// encryptedValue matches the provider and the name of the key in a value that is encrypted at rest.
var encryptedValue = regexp.MustCompile(`^k8s:enc:[a-z]+:v\d+:[^:]*`)

// resourceOf returns the API resource that an etcd key belongs to. It returns "" unless restores carry that resource over.
func resourceOf(key string) string {
	if path.Base(path.Dir(key)) == trustBundles {
		return trustBundles
	}
	return etcdkeys.Resource(key)
}

// publishesCurrentCA reports whether kv is the CertificateAuthority or a server-managed ClusterTrustBundle of a CA in c.current.
// The bundles of a CA stored outside the data directory cannot be checked, so they count as current if sameDatabase is true.
func (c caComparison) publishesCurrentCA(kv *mvccpb.KeyValue, sameDatabase bool) bool {
	name := path.Base(string(kv.Key))
	switch resourceOf(string(kv.Key)) {
	case authorities:
		return slices.Contains(c.current, name)
	case trustBundles: // server-managed bundles are named <signer>:<authority> and have the label below
		authority := name[strings.LastIndex(name, ":")+1:]
		stillValid := sameDatabase && !slices.Contains(c.outdated, authority)
		mayBeManaged := encryptedValue.Match(kv.Value) || bytes.Contains(kv.Value, []byte("pki.pinnace.dev/authority"))
		return mayBeManaged && (slices.Contains(c.current, authority) || stillValid)
	}
	return false
}

// isObject reports whether a stored value has the format of an API object. It does not decrypt the value.
func isObject(kv *mvccpb.KeyValue) bool {
	const (
		protobufMagic = "k8s\x00"
		cborMagic     = "\xd9\xd9\xf7"
	)
	if encryptedValue.Match(kv.Value) || bytes.HasPrefix(kv.Value, []byte(protobufMagic)) || bytes.HasPrefix(kv.Value, []byte(cborMagic)) {
		return true
	}
	var object metav1.PartialObjectMetadata
	return json.Unmarshal(kv.Value, &object) == nil && object.Kind != "" && object.Name == path.Base(string(kv.Key))
}

// isSameDatabase reports whether the replaced database may be a later state of the restored database, rather than an unrelated
// one. It compares their system Namespace objects, which rarely change.
func isSameDatabase(restored, replaced string) (same bool) {
	isSystem := func(key string) bool { return strings.Contains(key, "/namespaces/kube-") }
	namespaces := map[string]bool{}
	// Ignore read errors here: keepObjects reads the same files and reports them.
	_ = dbfile.Read(restored, isSystem, func(kv *mvccpb.KeyValue) { namespaces[string(kv.Value)] = true })
	_ = dbfile.Read(replaced, isSystem, func(kv *mvccpb.KeyValue) { same = same || namespaces[string(kv.Value)] })
	return same || len(namespaces) == 0 // aggregated mode stores no namespaces
}

// keepObjects copies objects from the database in sourceDataDir into the restored database: revocations, IssuedCertificates, and
// the objects that publishesCurrentCA selects. It copies the stored bytes, so it needs no encryption keys. It returns false if
// the source database is damaged or unrelated to the restored one.
func (m *trustMerger) keepObjects(sourceDataDir string, cas caComparison) (complete bool, _ error) {
	dir, sourceDir := filepath.Join(m.restored, datadir.EtcdDir), filepath.Join(sourceDataDir, datadir.EtcdDir)
	custom := readCustomPrefixes(dir, sourceDir)
	isKept := func(key string) bool { return resourceOf(key) != "" && !custom.contains(key) }
	sameDatabase := isSameDatabase(dir, sourceDir)
	archived, unpublished, archivedKeys := map[string]*mvccpb.KeyValue{}, map[string]bool{}, map[string]bool{}
	reach := map[string]int{}
	if err := dbfile.Read(dir, isKept, func(kv *mvccpb.KeyValue) {
		if resourceOf(string(kv.Key)) == trustBundles {
			unpublished[string(kv.Key)] = cas.publishesCurrentCA(kv, sameDatabase)
		}
		archivedKeys[string(encryptedValue.Find(kv.Value))] = true
		archived[string(kv.Key)] = &mvccpb.KeyValue{CreateRevision: kv.CreateRevision, ModRevision: kv.ModRevision, Version: kv.Version}
		if resourceOf(string(kv.Key)) == revocations {
			reach[string(kv.Key)] = reachOf(kv.Value)
		}
	}); err != nil {
		return false, err
	}
	writer, err := dbfile.NewWriter(dir)
	if err != nil {
		return false, err
	}
	added, newKeys, unarchived := map[string]int{}, map[string]bool{}, map[string]*mvccpb.KeyValue{}
	damage := dbfile.Read(sourceDir, isKept, func(kv *mvccpb.KeyValue) {
		key, encryptionKey := string(kv.Key), string(encryptedValue.Find(kv.Value))
		resource, previous := resourceOf(key), archived[key]
		delete(unpublished, key)
		delete(archived, key) // what remains is missing from the source
		switch {
		case resource == authorities || resource == trustBundles:
			if !cas.publishesCurrentCA(kv, sameDatabase) || kv.ModRevision == previous.GetModRevision() {
				return
			}
		case cmp.Or(compareReach(kv.Value, reach[key]), cmp.Compare(kv.ModRevision, previous.GetModRevision())) <= 0:
			return
		// The replaced data is from an unrelated server. Keep its revocations, because it may have used the same CA files. Skip
		// its IssuedCertificates, and anything encrypted with its encryption keys.
		case cas.unrelated && !sameDatabase && (resource == records || encryptionKey != ""):
			return
		}
		// Copy an undecodable CertificateRevocation if the backup lacks it. Its name identifies the revoked serial number.
		if !isObject(kv) && (previous != nil || resource != revocations) {
			return
		}
		writer.Put(key, append([]byte{}, kv.Value...), previous)
		if previous == nil {
			added[resource]++
			unarchived[key] = &mvccpb.KeyValue{}
		}
		if encryptionKey != "" && !archivedKeys[encryptionKey] {
			newKeys[encryptionKey] = true
		}
	})
	if damage != nil {
		m.warnf("cannot read all of the replaced database: %v", damage)
	} else if sameDatabase {
		for _, key := range slices.Sorted(maps.Keys(unpublished)) {
			if !unpublished[key] {
				m.warnf("ClusterTrustBundle %s is back; if it was deleted on purpose, delete it again", path.Base(key))
				continue
			}
			writer.Put(key, nil, archived[key])
			m.notef("ClusterTrustBundle %s stays deleted.", path.Base(key))
		}
	}
	if len(added) > 0 {
		m.notef("Kept what is newer than the backup: %s.", describeKept(added[revocations], added[records]))
	}
	for _, key := range slices.Sorted(maps.Keys(newKeys)) {
		m.notef("Some kept objects need the encryption key %s in --encryption-provider-config.", strings.TrimPrefix(key, "k8s:enc:"))
	}
	if err := writer.Close(); err != nil || damage != nil || !sameDatabase {
		return false, err
	}
	if m.backup.Final {
		return true, m.checkReturningRecords("final backup", unarchived)
	}
	return true, m.checkReturningRecords("replaced database", archived)
}
