// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pages

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestUnchanged(t *testing.T) {
	const smaps = `00400000-02d48000 r-xp 00000000 08:02 173521                             /usr/bin/our program
Rss:               33108 kB
Anonymous:             0 kB
VmFlags: rd ex mr mw me
02d48000-05fa4000 r--p 02948000 08:02 173521                             /usr/bin/our program
Anonymous:             0 kB
VmFlags: rd mr mw me
05fa4000-05fa5000 r--p 05ba4000 08:02 173521                             /usr/bin/our program
Anonymous:             4 kB
Swap:                  4 kB
05fa5000-05fa6000 r--p 05ba5000 08:02 173521                             /usr/bin/our program
Anonymous:             0 kB
Swap:                  8 kB
05fa6000-06086000 rw-p 05ba5000 08:02 173521                             /usr/bin/our program
Anonymous:             0 kB
06086000-08fd1000 rw-p 00000000 00:00 0 
Anonymous:          1234 kB
7f0000000000-7f0240000000 r--s 00000000 08:02 99                         /data/db
Anonymous:             0 kB
7fffe0000000-7fffe0001000 r-xp 00000000 00:00 0                          [vdso]
Anonymous:             0 kB
`
	var maps strings.Builder
	for line := range strings.Lines(smaps) {
		if strings.Contains(line, "-") {
			maps.WriteString(line)
		}
	}
	for name, test := range map[string]struct {
		maps, path string
		want       []mapping
	}{
		"skips modified and writable mappings":        {smaps, "/usr/bin/our program", []mapping{{0x400000, 0x2d48000}, {0x2d48000, 0x5fa4000}}},
		"a database":                                  {smaps, "/data/db", []mapping{{0x7f0000000000, 0x7f0240000000}}},
		"a database, in the format of /proc/PID/maps": {maps.String(), "/data/db", []mapping{{0x7f0000000000, 0x7f0240000000}}},
		"an unmapped file":                            {smaps, "/db", nil},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := unmodifiedMappings(strings.NewReader(test.maps), test.path)
			require.NoError(t, err)
			if diff := cmp.Diff(test.want, got, cmp.AllowUnexported(mapping{})); diff != "" {
				t.Error(diff)
			}
		})
	}
}
