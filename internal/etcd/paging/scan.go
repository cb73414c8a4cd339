// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package paging reads a range of etcd keys in pages.
package paging

import (
	"iter"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Scan yields the entries of a key range page by page. getPage reads one page from a key on, and so chooses the end of
// the range, the page size and the revision. Its first error ends the scan.
func Scan(from string, getPage func(from string) (*clientv3.GetResponse, error)) iter.Seq2[*mvccpb.KeyValue, error] {
	return func(yield func(*mvccpb.KeyValue, error) bool) {
		for next := from; ; {
			page, err := getPage(next)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, kv := range page.Kvs {
				if !yield(kv, nil) {
					return
				}
			}
			if !page.More {
				return
			}
			next = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
		}
	}
}
