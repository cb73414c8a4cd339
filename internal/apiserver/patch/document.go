// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

// maxDepth is the nesting limit of encoding/json.
const maxDepth = 10_000

type document struct {
	// depth is the maximum nesting depth of lists and maps. longestList is the length of the longest list.
	depth, longestList int
	// scannedBytes is the number of bytes scanned if each nesting level is decoded separately.
	scannedBytes int64
	// squares is the sum of the squares of the lengths of all lists and maps.
	squares int64
}

// measure returns the statistics of a valid JSON document. Levels deeper than depthLimit are not counted in scannedBytes.
func measure(content []byte, depthLimit int) document {
	var d document
	// Both slices are stacks with one entry for each list or map that encloses the current position.
	var lengths []int
	var isList []bool
	for i := 0; i < len(content); i++ {
		switch content[i] {
		case '"':
			start := i
			for i++; i < len(content) && content[i] != '"'; i++ {
				if content[i] == '\\' {
					i++
				}
			}
			d.scannedBytes += int64(i-start) * int64(min(len(lengths), depthLimit))
		case '[', '{':
			lengths, isList = append(lengths, 1), append(isList, content[i] == '[')
			d.depth = max(d.depth, len(lengths))
			d.squares++
		case ',':
			if open := len(lengths) - 1; open >= 0 {
				d.squares += int64(2*lengths[open] + 1)
				lengths[open]++
				if isList[open] {
					d.longestList = max(d.longestList, lengths[open])
				}
			}
		case ']', '}':
			if open := len(lengths) - 1; open >= 0 {
				lengths, isList = lengths[:open], isList[:open]
			}
		}
		d.scannedBytes += int64(min(len(lengths), depthLimit))
	}
	return d
}
