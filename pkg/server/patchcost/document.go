// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patchcost

// maxDepth is the nesting limit of encoding/json.
const maxDepth = 10_000

// document holds the statistics of a JSON document.
type document struct {
	// depth is how deep lists and maps are nested, and longest is the length of the longest list.
	depth, longest int
	// read is the number of bytes scanned when each nesting level is decoded separately.
	read int64
	// squares is the sum of the squares of the lengths of all lists and maps.
	squares int64
}

// measure returns the statistics of valid JSON content. Nesting levels beyond deepest do not add to document.read.
func measure(content []byte, deepest int) document {
	var d document
	// One entry per open list or map.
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
			d.read += int64(i-start) * int64(min(len(lengths), deepest))
		case '[', '{':
			lengths, isList = append(lengths, 1), append(isList, content[i] == '[')
			d.depth = max(d.depth, len(lengths))
			d.squares++
		case ',':
			if open := len(lengths) - 1; open >= 0 {
				d.squares += int64(2*lengths[open] + 1)
				lengths[open]++
				if isList[open] {
					d.longest = max(d.longest, lengths[open])
				}
			}
		case ']', '}':
			if open := len(lengths) - 1; open >= 0 {
				lengths, isList = lengths[:open], isList[:open]
			}
		}
		d.read += int64(min(len(lengths), deepest))
	}
	return d
}
