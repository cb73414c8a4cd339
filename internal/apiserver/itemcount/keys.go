// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import (
	"bytes"
	"encoding/json"
)

// In managedFields, a key that begins with "k:" or "v:" goes on with a JSON document, which the field manager decodes. Such keys
// count wherever they are, because a JSON patch can move an object into managedFields.

func (c *Count) addKeyItems(items int64) {
	c.Items += items
	c.KeyItems += items
}

// keyItems returns the number of items in a decoded key.
func keyItems(key []byte) int64 {
	if !bytes.HasPrefix(key, []byte("k:")) && !bytes.HasPrefix(key, []byte("v:")) {
		return 0
	}
	return embeddedItems(key)
}

// jsonKeyItems is keyItems for a key that is still escaped.
func jsonKeyItems(key []byte) int64 {
	if len(key) > 1 && (key[0] == '\\' || key[1] == '\\') { // escapes can spell the prefix
		var decoded string
		if json.Unmarshal([]byte(`"`+string(key)+`"`), &decoded) != nil {
			return embeddedItems(key)
		}
		key = []byte(decoded)
	}
	return keyItems(key)
}

// embeddedItems returns an upper bound for the entries of the JSON lists and objects in a text, however it is quoted or escaped.
func embeddedItems(text []byte) int64 {
	count := func(part string) int64 { return int64(bytes.Count(text, []byte(part))) }
	return count(",") + count("[") - count("[]") + count("{") - count("{}") + count(`\u`)
}
