// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"io"
	"time"
)

const progressPeriod = time.Second

// Progress receives status lines for the user. It may be nil.
type Progress func(line string)

func (p Progress) printf(format string, args ...any) {
	if p != nil {
		p(fmt.Sprintf(format, args...))
	}
}

// periodic returns a function that reports at most one line in each progressPeriod, and none in the first.
func (p Progress) periodic() func(format string, done, total int64) {
	reported := time.Now()
	return func(format string, done, total int64) {
		if time.Since(reported) >= progressPeriod {
			reported = time.Now()
			p.printf(format, done, total)
		}
	}
}

// reader wraps r in a reader that reports its progress periodically and fails once ctx is done. size is the length of r in bytes.
func (p Progress) reader(ctx context.Context, r io.Reader, size int64) io.Reader {
	return &progressReader{ctx: ctx, r: r, report: p.periodic(), size: size}
}

type progressReader struct {
	ctx        context.Context
	r          io.Reader
	report     func(format string, done, total int64)
	read, size int64
}

// Read implements io.Reader.
func (r *progressReader) Read(p []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	n, err := r.r.Read(p)
	r.read += int64(n)
	if n > 0 {
		r.report("  %d of %d MiB", r.read>>20, r.size>>20)
	}
	return n, err
}
