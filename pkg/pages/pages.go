// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pages drops clean file-backed pages from the process's resident set with madvise(2).
//
// Deprecated: Pinnace no longer uses this package. It lowers the reported RSS, but frees no memory that the kernel
// could not already reclaim.
package pages

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

type mapping struct{ start, end uintptr }

// unmodifiedMappings returns the read-only mappings of a file that have no modified pages. Pages can be modified by the loader's
// relocations, for example. The input is /proc/PID/smaps or /proc/PID/maps; only smaps shows modifications.
func unmodifiedMappings(maps io.Reader, path string) ([]mapping, error) {
	var found []mapping
	current, changed := false, false
	lines := bufio.NewScanner(maps)
	for lines.Scan() {
		// A mapping begins with "00400000-02d48000 r-xp 00000000 08:02 173521    /usr/bin/pinnace". In smaps, lines such as
		// "Anonymous:    0 kB" follow.
		fields := strings.Fields(lines.Text())
		if len(fields) > 1 && strings.HasSuffix(fields[0], ":") {
			// Modified pages are counted as Anonymous or Swap.
			if current && !changed && (fields[0] == "Anonymous:" || fields[0] == "Swap:") && fields[1] != "0" {
				found, changed = found[:len(found)-1], true
			}
			continue
		}
		current, changed = len(fields) > 5 && strings.HasSuffix(lines.Text(), " "+path) && !strings.Contains(fields[1], "w"), false
		if !current {
			continue
		}
		var m mapping
		if _, err := fmt.Sscanf(fields[0], "%x-%x", &m.start, &m.end); err != nil {
			return nil, fmt.Errorf("a mapping %q: %w", fields[0], err)
		}
		found = append(found, m)
	}
	return found, lines.Err()
}
