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

// isMountPoint reports whether a file is mounted at path, which must have no symbolic links.
func isMountPoint(path string) bool {
	return hasMount("/proc/self/mountinfo", mountPoint, func(point string) bool { return point == path })
}

// isMounted reports whether path, which must have no symbolic links, is the source or target of a bind mount in any visible process.
// Mount sources are relative to their file system, so a file with the same path suffix also matches.
func isMounted(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	tables, _ := filepath.Glob("/proc/[0-9]*/mountinfo")
	for _, table := range tables {
		// After a key swap has moved the source file, the kernel appends "//deleted" to its path, even once the file is moved back.
		if hasMount(table, mountSource, func(source string) bool { return strings.HasSuffix(path, strings.TrimSuffix(source, "//deleted")) }) {
			return true
		}
	}
	return isMountPoint(path)
}

func hasMount(table string, field int, matches func(path string) bool) bool {
	content, _ := os.ReadFile(table) // mountinfo exists only on Linux
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	for line := range strings.Lines(string(content)) {
		if fields := strings.SplitN(line, " ", field+2); len(fields) > field && matches(unescape.Replace(fields[field])) {
			return true
		}
	}
	return false
}
