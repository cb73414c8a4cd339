// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"errors"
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
	table, _ := os.ReadFile("/proc/self/mountinfo") // it exists only on Linux
	return hasMount(string(table), mountPoint, func(point string) bool { return point == path })
}

// isMounted reports whether path is the source or target of a bind mount in any visible process. The path must not contain
// symbolic links. False positives are possible: the kernel lists a source relative to its file system, so only path suffixes are
// compared.
func isMounted(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	for _, table := range mountTables("/proc") {
		// A key swap moves the source file temporarily. The kernel then appends "//deleted" to the source path, and keeps that
		// suffix after the file is moved back.
		if hasMount(table, mountSource, func(source string) bool { return strings.HasSuffix(path, strings.TrimSuffix(source, "//deleted")) }) {
			return true
		}
	}
	return isMountPoint(path)
}

// mountTables returns the mount tables of all processes. Those with the same namespace and root directory share one.
func mountTables(proc string) (tables []string) {
	type view struct{ namespace, root string }
	seen := map[view]bool{}
	processes, _ := filepath.Glob(filepath.Join(proc, "[0-9]*"))
	for _, process := range processes {
		// The links of another user's process are unreadable, but its table is not.
		namespace, namespaceErr := os.Readlink(process + "/ns/mnt")
		root, rootErr := os.Readlink(process + "/root")
		if seen[view{namespace, root}] {
			continue
		}
		table, err := os.ReadFile(process + "/mountinfo") // fails if the process has exited
		seen[view{namespace, root}] = errors.Join(namespaceErr, rootErr, err) == nil
		tables = append(tables, string(table))
	}
	return tables
}

func hasMount(table string, field int, matches func(path string) bool) bool {
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	for line := range strings.Lines(table) {
		if fields := strings.SplitN(line, " ", field+2); len(fields) > field && matches(unescape.Replace(fields[field])) {
			return true
		}
	}
	return false
}
