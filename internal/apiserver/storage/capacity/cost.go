// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"encoding/json"

	"github.com/pinnace-io/pinnace/internal/apiserver/itemcount"
)

// These estimates are for the most expensive shapes of the built-in kinds. TestDenseBodies and TestDenseLists check them.
const (
	// readCopies and writeCopies are how many copies of an object's bytes are in memory at the peak of a read or a write.
	readCopies  = 5
	writeCopies = 12
	// itemBytes covers an item's generic form, its entry in the field manager, and its validation errors.
	itemBytes = 1 << 10
	// structCopies is how many copies of a struct a write makes, with their defaults and the errors about missing fields.
	structCopies = 8
	// yamlNodeBytes is the memory to parse one item of YAML, and yamlItemBytes the memory to encode one.
	yamlNodeBytes = 512
	yamlItemBytes = 2 << 10
	// bufferCopies is how many copies of a response exist while it is encoded in memory.
	bufferCopies = 8
	// indentBytes is the white space for each level of nesting in YAML and pretty-printed JSON.
	indentBytes = 2
	// usualDepth is the nesting whose white space itemBytes covers.
	usualDepth = 16
)

// writeCost estimates the peak memory of a request with this body.
func writeCost(c itemcount.Count) int64 { return bytesCost(c) + itemsCost(c) }

// updateCost estimates what a stored object adds to the memory of its update. It is valid, so it causes no errors.
func updateCost(c itemcount.Count) int64 { return bytesCost(c) + itemsCost(c)/2 }

// bytesCost has fewer copies beyond maxBodyBytes, because such an object is not for etcd.
func bytesCost(c itemcount.Count) int64 {
	return max(writeCopies*min(c.Bytes, maxBodyBytes), readCopies*c.Bytes)
}

func itemsCost(c itemcount.Count) int64 {
	deepIndents := max(c.Indents-usualDepth*(c.Items-c.KeyItems), 0) // the client can ask for an indented response
	return itemBytes*c.Items + structCopies*c.StructBytes + bufferCopies*indentBytes*deepIndents
}

// encodingCost estimates the memory to encode a part of a response that is not streamed.
func (g *Guard) encodingCost(part any, format responseFormat) (int64, error) {
	c, err := g.countObject(part)
	cost := bufferCopies * c.Bytes
	if format.indented {
		cost += bufferCopies * indentBytes * c.Indents
	}
	if format.yaml {
		cost += yamlItemBytes * (c.Items - c.KeyItems)
	}
	return cost, err
}

// countObject counts the JSON, because its escapes can make it several times as large as the object.
func (g *Guard) countObject(object any) (itemcount.Count, error) {
	encoded, err := json.Marshal(object)
	return g.Items.JSON(encoded), err
}
