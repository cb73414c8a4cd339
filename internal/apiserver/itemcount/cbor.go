// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

// cborPrefix is the tag with which Kubernetes begins a CBOR document.
const cborPrefix = "\xd9\xd9\xf7"

// The major types of RFC 8949 that have content, and the byte that ends content of indefinite length.
const (
	cborBytes = 2
	cborText  = 3
	cborArray = 4
	cborMap   = 5
	cborTag   = 6
	cborBreak = 0xff
)

// CBOR counts a CBOR document.
func (c *Counter) CBOR(data []byte) Count {
	s := cborScanner{rest: data, sizes: c.entrySizes(), count: Count{Items: 1, Bytes: int64(len(data))}}
	s.value(entrySize{}, 0)
	return s.count
}

type cborScanner struct {
	// rest is empty after an error.
	rest  []byte
	sizes map[string]entrySize
	count Count
}

// value skips one value and counts its entries. If the value is a string, it returns its content.
func (s *cborScanner) value(size entrySize, depth int) (text []byte, chunked bool) {
	major, length, indefinite := s.head()
	for major == cborTag {
		major, length, indefinite = s.head()
	}
	if depth > maxDepth {
		s.rest = nil
	}
	switch major {
	case cborBytes, cborText:
		if !indefinite {
			return s.take(length), false
		}
		for !s.ends() {
			_, chunk, _ := s.head()
			text = append(text, s.take(chunk)...)
		}
		return text, true
	case cborArray, cborMap:
		for ; (indefinite && !s.ends()) || (!indefinite && length > 0 && len(s.rest) > 0); length-- {
			entry, field := size.inList, entrySize{}
			if major == cborMap {
				entry, field = size.inMap, s.key(depth+1)
			}
			s.count.addItem(depth+1, entry)
			s.value(field, depth+1)
		}
	}
	return nil, false
}

// key skips and counts a key, and returns the entry size of its field.
func (s *cborScanner) key(depth int) entrySize {
	text, chunked := s.value(entrySize{}, depth)
	s.count.addKeyItems(keyItems(text))
	if chunked {
		return anyField()
	}
	return s.sizes[string(text)]
}

// head reads the type of a value and its argument, which is the length of a string, array or map.
func (s *cborScanner) head() (major byte, argument uint64, indefinite bool) {
	if len(s.rest) == 0 {
		return 0, 0, false
	}
	first := s.take(1)[0]
	major, info := first>>5, first&0x1f
	if info < 24 || info > 27 {
		return major, uint64(info), info > 27
	}
	for _, b := range s.take(1 << (info - 24)) {
		argument = argument<<8 | uint64(b)
	}
	return major, argument, false
}

// ends reports whether content of indefinite length ends here, and skips its break.
func (s *cborScanner) ends() bool {
	if len(s.rest) > 0 && s.rest[0] != cborBreak {
		return false
	}
	s.take(1)
	return true
}

func (s *cborScanner) take(length uint64) []byte {
	taken := s.rest[:min(length, uint64(len(s.rest)))]
	s.rest = s.rest[len(taken):]
	return taken
}
