// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package paging

const (
	minPageSize = 500
	maxPageSize = 5000
	// maxPageBytes is the expected size beyond which a page does not grow.
	maxPageBytes = 16 << 20
)

// Pager chooses the page sizes of one list. Small pages limit memory use. But external etcd counts all remaining keys for each
// page, so a long list needs larger ones.
type Pager struct{ objects, bytes int64 }

// Add counts an object that the list has read.
func (p *Pager) Add(bytes int) { p.objects, p.bytes = p.objects+1, p.bytes+int64(bytes) }

// Limit returns the number of objects to request next.
func (p *Pager) Limit() int64 {
	return max(minPageSize, min(p.objects/10, maxPageSize, maxPageBytes*p.objects/max(p.bytes, 1)))
}
