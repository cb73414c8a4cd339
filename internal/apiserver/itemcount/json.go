// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import "bytes"

// JSON counts a JSON document, merge patch or strategic merge patch.
func (c *Counter) JSON(data []byte) Count {
	sizes := c.entrySizes()
	return countJSON(data, false, func(key []byte) entrySize {
		if bytes.IndexByte(key, '\\') >= 0 { // escapes can spell any name
			return anyField()
		}
		return sizes[string(key)]
	})
}

// JSONPatch counts a JSON patch. Its operations can put a list in any field, and their paths can become keys.
func (*Counter) JSONPatch(data []byte) Count {
	return countJSON(data, true, func([]byte) entrySize { return anyField() })
}

func countJSON(data []byte, isPatch bool, sizeOf func(key []byte) entrySize) Count {
	count := Count{Items: 1, Bytes: int64(len(data))}
	// open has the entry size of each list or object around the position.
	open := make([]int64, 0, 32)
	// unclaimed is lastString until a colon shows that it is a key.
	var lastString, unclaimed []byte
	for i := 0; i < len(data) && len(open) <= maxDepth; i++ {
		switch data[i] {
		case '"':
			end := stringEnd(data, i+1)
			text := data[i+1 : end]
			if isPatch && len(open) == 2 && (string(lastString) == "path" || bytes.IndexByte(lastString, '\\') >= 0) {
				count.addKeyItems(embeddedItems(text))
			}
			lastString, unclaimed, i = text, text, end
		case ':':
			count.addKeyItems(jsonKeyItems(unclaimed))
			unclaimed = nil
		case '[', '{':
			size := sizeOf(lastString)
			entry := size.inMap
			if data[i] == '[' {
				entry = size.inList
			}
			open = append(open, entry)
			if !closesAt(data, i+1) {
				count.addItem(len(open), entry)
			}
		case ',':
			if len(open) > 0 {
				count.addItem(len(open), open[len(open)-1])
			}
		case ']', '}':
			open = open[:max(len(open)-1, 0)]
		}
	}
	return count
}

// stringEnd returns the position of the quote that ends the string whose content begins at start, or len(data).
func stringEnd(data []byte, start int) int {
	for end := start; ; end++ {
		next := bytes.IndexByte(data[end:], '"')
		if next < 0 {
			return len(data)
		}
		end += next
		escapes := end
		for escapes > start && data[escapes-1] == '\\' {
			escapes--
		}
		if (end-escapes)%2 == 0 {
			return end
		}
	}
}

// closesAt reports whether only white space separates start from the end of a list or object.
func closesAt(data []byte, start int) bool {
	for _, char := range data[start:] {
		if char > ' ' {
			return char == ']' || char == '}'
		}
	}
	return false
}
