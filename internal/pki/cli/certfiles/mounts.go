// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"os"
	"path/filepath"
	"strings"
)

// A bind mount of a single file, as in "docker run -v web.crt:/tls/web.crt", refers to its inode. Renaming a new file
// over the source leaves the mount stale, and renaming one over the mount point fails.

// The fields of a line in /proc/PID/mountinfo.
const (
	mountSource = 3
	mountPoint  = 4
)

// isMountPoint reports whether a file is mounted at a path without symbolic links.
func isMountPoint(path string) bool {
	return hasMount("/proc/self/mountinfo", mountPoint, func(point string) bool { return point == path })
}

// isMounted reports whether a path without symbolic links is either end of a bind mount, in any process that is visible.
// A source is relative to its file system, so a file with a similar path can match too.
func isMounted(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	tables, _ := filepath.Glob("/proc/[0-9]*/mountinfo")
	for _, table := range tables {
		// The kernel marks a source as deleted once a swap has moved it, although the inode is back in its place.
		if hasMount(table, mountSource, func(source string) bool { return strings.HasSuffix(path, strings.TrimSuffix(source, "//deleted")) }) {
			return true
		}
	}
	return isMountPoint(path)
}

func hasMount(table string, field int, matches func(path string) bool) bool {
	content, _ := os.ReadFile(table) // only Linux has it
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	for line := range strings.Lines(string(content)) {
		if fields := strings.SplitN(line, " ", field+2); len(fields) > field && matches(unescape.Replace(fields[field])) {
			return true
		}
	}
	return false
}
