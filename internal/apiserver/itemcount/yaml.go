// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import (
	"bytes"
	"errors"

	yamlv2 "go.yaml.in/yaml/v2"
	"go.yaml.in/yaml/v3"
)

const (
	// The decoder stops once aliases have made up 99% of the nodes that it has read, and it has read a thousand.
	maxAliasFactor = 100
	minAliasNodes  = 1000
	// saturated keeps the count of nested aliases from overflowing.
	saturated = 1 << 40
)

// YAMLBound returns an upper bound for a YAML document without aliases. It does not parse the document, so punctuation in text
// counts too.
func YAMLBound(data []byte) Count {
	items := int64(1)
	for _, indicator := range []byte(",:-?[{") { // each item needs one
		items += int64(bytes.Count(data, []byte{indicator}))
	}
	return Count{Items: items, Bytes: int64(len(data)), StructBytes: items * anyStruct, Indents: items * min(items/2, maxDepth)}
}

// MayHaveAliases reports whether a YAML document has the characters of an anchor and of an alias.
func MayHaveAliases(data []byte) bool {
	return bytes.IndexByte(data, '*') >= 0 && bytes.IndexByte(data, '&') >= 0
}

// MayHideItems reports whether a YAML document can have escapes or tags, which can spell a key with items that YAMLBound misses.
func MayHideItems(data []byte) bool { return bytes.ContainsAny(data, `\!`) }

// HandlerParsesYAML reports whether the parser of k8s.io/apiserver, which is not that of YAML, accepts a document's syntax. It
// expands no alias.
func HandlerParsesYAML(data []byte) bool {
	err := yamlv2.Unmarshal(data, new(bool)) // decoding stops at the root, which has another type
	_, isParsed := errors.AsType[*yamlv2.TypeError](err)
	return isParsed || err == nil
}

// YAML counts a YAML document as if its aliases were expanded. Unlike the other methods it parses the document, which takes
// memory in proportion to YAMLBound.
func (c *Counter) YAML(data []byte) (Count, error) {
	var root yaml.Node
	if err := yaml.Unmarshal(data, &root); err != nil {
		return Count{}, err
	}
	w := yamlWalker{sizes: c.entrySizes(), anchors: map[*yaml.Node]subtree{}}
	all := w.walk(&root)
	// The decoder is certain to stop, and then reports the aliases as kube-apiserver does.
	if decoded := maxAliasFactor*w.written + minAliasNodes; all.nodes > 2*decoded {
		return Count{Items: decoded, Bytes: int64(len(data))}, nil
	}
	all.Bytes = max(all.Bytes, int64(len(data)))
	return all.Count, nil
}

type yamlWalker struct {
	sizes   map[string]entrySize
	anchors map[*yaml.Node]subtree
	// written is the number of nodes in the text.
	written int64
}

// subtree is the count of a node's content, and the number of its nodes, which includes the keys.
type subtree struct {
	Count
	nodes int64
	// asKey is the number of items that the node has if it is used as a key.
	asKey int64
}

func (w *yamlWalker) walk(node *yaml.Node) subtree {
	w.written++
	if node.Kind == yaml.AliasNode {
		return w.anchors[node.Alias] // empty if the anchor contains the alias, which the decoder refuses
	}
	sum := subtree{Bytes: int64(len(node.Value)), nodes: 1, asKey: keyItems([]byte(node.Value))}
	if node.Style&yaml.TaggedStyle != 0 { // !!binary can spell any key
		sum.asKey = int64(len(node.Value))
	}
	for i, child := range node.Content {
		part := w.walk(child)
		if node.Kind != yaml.MappingNode {
			part.Items++
		} else if i%2 == 1 {
			part.Items++
			part.StructBytes += w.entryBytes(resolve(node.Content[i-1]), resolve(child))
		} else {
			part.addKeyItems(part.asKey)
		}
		sum.nodes = min(sum.nodes+part.nodes, saturated)
		sum.Items = min(sum.Items+part.Items, saturated)
		sum.KeyItems = min(sum.KeyItems+part.KeyItems, saturated)
		sum.Bytes = min(sum.Bytes+part.Bytes, saturated)
		sum.StructBytes = min(sum.StructBytes+part.StructBytes, saturated)
		sum.Indents = min(sum.Indents+part.Indents+part.Items-part.KeyItems, saturated)
	}
	if node.Anchor != "" {
		w.anchors[node] = sum
	}
	return sum
}

// entryBytes returns the size of the structs that the entries of a field decode to.
func (w *yamlWalker) entryBytes(key, value *yaml.Node) int64 {
	size := w.sizes[key.Value]
	if key.Style&yaml.TaggedStyle != 0 { // !!binary can spell any name
		size = anyField()
	}
	if value.Kind == yaml.MappingNode {
		return size.inMap * int64(len(value.Content)/2)
	}
	return size.inList * int64(len(value.Content))
}

func resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}
