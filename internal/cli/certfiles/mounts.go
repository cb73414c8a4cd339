// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"os"
	"path/filepath"
	"strings"
)

// Docker and similar tools can bind-mount a single file, as in "docker run -v web.crt:/tls/web.crt". Such a mount refers to the
// file's inode, so the file cannot be replaced with a rename. After a rename over the source file, the mount still shows the old
// content. A rename over the mount point fails.

// The fields of a line in /proc/PID/mountinfo.
const (
	mountSource = 3
	mountPoint  = 4
)

// isMountPoint reports whether a file is mounted at path, which must have no symbolic links.
func isMountPoint(path string) bool {
	return hasMount("/proc/self/mountinfo", mountPoint, func(point string) bool { return point == path })
}

// isMounted reports whether path is the source or target of a bind mount in any visible process. The path must not contain
// symbolic links. False positives are possible: the kernel lists a source relative to its file system, so only path suffixes are
// compared.
func isMounted(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	tables, _ := filepath.Glob("/proc/[0-9]*/mountinfo")
	for _, table := range tables {
		// A key swap moves the source file temporarily. The kernel then appends "//deleted" to the source path, and keeps that
		// suffix after the file is moved back.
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
