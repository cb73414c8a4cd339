// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package quantities

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/runtime"
)

// checkJSON checks the value at a position. It reads tokens, because the decoder parses every value of a repeated key.
func checkJSON(data []byte, at position, path string) error {
	if len(at) == 0 || !json.Valid(data) { // which also limits the depth
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	keys, found := findInJSON(decoder, at)
	if !found {
		return nil
	}
	slices.Reverse(keys)
	return refusal(strings.Join(append([]string{path}, keys...), "/"))
}

// findInJSON reads one valid value. It returns the path of the first quantity that is TooLong, innermost key first.
func findInJSON(decoder *json.Decoder, at position) (keys []string, found bool) {
	if len(at) == 0 {
		_ = decoder.Decode(new(json.RawMessage))
		return nil, false
	}
	token, _ := decoder.Token()
	switch value := token.(type) {
	case string:
		return nil, at.isQuantity() && TooLong(value)
	case json.Number:
		return nil, at.isQuantity() && TooLong(value.String())
	case json.Delim:
		for i := 0; decoder.More(); i++ {
			key := strconv.Itoa(i)
			if value == '{' {
				name, _ := decoder.Token()
				key, _ = name.(string)
			}
			if keys, found := findInJSON(decoder, at.child(key)); found {
				return append(keys, key), true
			}
		}
		_, _ = decoder.Token()
	}
	return nil, false
}

// CheckJSONPatch checks a JSON patch of the stored object, which can be nil. Quantities that are stored already pass.
func (c *Checker) CheckJSONPatch(body []byte, stored runtime.Object) error {
	if !mayHaveInJSON(body) && !bytes.Contains(body, []byte(`"copy"`)) && !bytes.Contains(body, []byte(`"move"`)) {
		return nil
	}
	operations, _ := jsonpatch.DecodePatch(body) // the handler reports an error
	var relocated []string
	for _, operation := range operations {
		path, _ := operation.Path()
		at := c.resolve(path)
		switch kind := operation.Kind(); {
		case len(at) == 0 || kind == "test":
		case kind == "copy" || kind == "move":
			if from, _ := operation.From(); !slices.Equal(c.resolve(from), at) {
				relocated = append(relocated, path)
			}
		case operation["value"] != nil:
			if err := checkJSON(*operation["value"], at, path); err != nil {
				return err
			}
		}
	}
	if len(relocated) == 0 {
		return nil
	}
	// A chain of operations can turn any value of the patch or of the object into a quantity.
	encoded, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	anywhere := &shape{isQuantity: true}
	anywhere.entries = anywhere
	if checkJSON(body, position{anywhere}, "") != nil || checkJSON(encoded, position{anywhere}, "") != nil {
		return refusal(relocated[0])
	}
	return nil
}

// resolve returns the position of a JSON pointer.
func (c *Checker) resolve(pointer string) position {
	at := c.kinds().root
	_, keys, found := strings.Cut(pointer, "/")
	if !found {
		return at
	}
	for key := range strings.SplitSeq(keys, "/") {
		at = at.child(key)
	}
	return at
}
