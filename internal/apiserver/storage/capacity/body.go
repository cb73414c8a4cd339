// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/apiserver/itemcount"
	"github.com/pinnace-io/pinnace/internal/memory"
)

const (
	// maxItems limits the values in a body of maxBodyBytes. A server that accepts larger bodies accepts more in proportion.
	maxItems = 250_000
	// A YAML document with up to fewItems is not worth parsing for an exact count.
	fewItems = 200
	// With a memory limit, a JSON patch may copy 1/copyShare of it. Three copied bytes can become a struct.
	copyShare = 8192
)

// relocation matches the JSON strings "copy" and "move", which can be written with escapes.
var relocation = regexp.MustCompile(`"(c|\\u0063)(o|\\u006[fF])(p|\\u0070)(y|\\u0079)"|"(m|\\u006[dD])(o|\\u006[fF])(v|\\u0076)(e|\\u0065)"`)

// LimitCopies returns how many bytes the copy operations of a JSON patch may add. Call it before Filter serves a request.
func (g *Guard) LimitCopies(configured int64) int64 {
	g.maxCopyBytes = min(configured, g.MemoryLimit()/copyShare)
	return g.maxCopyBytes
}

func (g *Guard) maxBody() int64 { return max(maxBodyBytes, g.MaxBodyBytes) }

func (g *Guard) maxItems() int64 { return maxItems * g.maxBody() / maxBodyBytes }

// admitBody refuses a body with too many items. With a memory limit, it also reserves the memory for them. It replaces r.Body.
func (g *Guard) admitBody(r *http.Request, memory *reservation) error {
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	mediaType = strings.ToLower(strings.TrimSpace(mediaType))
	isYAML := strings.HasSuffix(mediaType, "yaml")
	// Each item takes at least one byte, unless it comes from an alias.
	if memory == nil && !isYAML && r.ContentLength >= 0 && r.ContentLength <= g.maxItems() {
		return nil
	}
	body := filters.PeekBody(r, g.maxBody())
	if len(body) == 0 || (memory == nil && int64(len(body)) <= g.maxItems() && !itemcount.MayHaveAliases(body)) {
		return nil
	}
	count, err := g.countBody(r.Context(), mediaType, body, memory)
	if err != nil {
		return err
	}
	if memory == nil || !memory.own {
		if count.Items > g.maxItems() {
			return tooLarge("a body can have at most %d items (values, lists and objects), and this one has %d", g.maxItems(), count.Items)
		}
		if count.Bytes > g.maxBody() {
			return tooLarge("limit is %d, and the aliases expand to %d", g.maxBody(), count.Bytes)
		}
	}
	if memory == nil {
		return nil
	}
	if mediaType == string(types.JSONPatchType) && relocation.Match(body) {
		copied := itemcount.Densest(g.maxCopyBytes)
		count.Items += copied.Items
		count.StructBytes += copied.StructBytes
		memory.relocates = true
	}
	return memory.setBody(r.Context(), writeCost(count))
}

func (g *Guard) countBody(ctx context.Context, mediaType string, body []byte, memory *reservation) (itemcount.Count, error) {
	switch mediaType {
	case runtime.ContentTypeProtobuf:
		return g.Items.Protobuf(body), nil
	case runtime.ContentTypeCBOR, string(types.ApplyCBORPatchType):
		return g.Items.CBOR(body), nil
	case string(types.JSONPatchType):
		return g.Items.JSONPatch(body), nil
	case runtime.ContentTypeYAML, string(types.ApplyYAMLPatchType):
		if !json.Valid(body) { // clients apply JSON
			return g.countYAML(ctx, body, memory)
		}
	}
	return g.Items.JSON(body), nil
}

func (g *Guard) countYAML(ctx context.Context, body []byte, memory *reservation) (itemcount.Count, error) {
	bound, aliases := itemcount.YAMLBound(body), itemcount.MayHaveAliases(body)
	hides := itemcount.MayHideItems(body)
	if bound.Items <= fewItems && !aliases && !hides {
		return bound, nil
	}
	if bound.Items > 2*g.maxItems() {
		return bound, tooMuchPunctuation("", 2*g.maxItems(), bound)
	}
	if memory != nil {
		if err := reserveParsing(ctx, memory, bound); err != nil {
			return bound, err
		}
	}
	count, err := g.Items.YAML(body)
	switch {
	case err == nil:
		return count, nil
	case !itemcount.HandlerParsesYAML(body): // it responds as kube-apiserver does, before it decodes any item
		return itemcount.Count{Bytes: bound.Bytes}, nil
	case aliases: // the handler's parser is another one, and might expand them
		return bound, apierrors.NewBadRequest(err.Error())
	case hides:
		bound.Items = max(bound.Items, int64(len(body)/2))
	}
	return bound, nil
}

// reserveParsing reserves the memory to parse YAML. Until then, punctuation in text cannot be told from items.
func reserveParsing(ctx context.Context, r *reservation, bound itemcount.Count) error {
	if allowed := percentOfLimit(maxBodyPercent) / yamlNodeBytes; bound.Items > allowed && !r.own {
		return tooMuchPunctuation("with "+memory.DescribeLimit()+", ", allowed-1, bound)
	}
	return withFormatAdvice(r.setBody(ctx, bound.Items*yamlNodeBytes))
}

func tooMuchPunctuation(condition string, allowed int64, bound itemcount.Count) error {
	return tooLarge("%sa YAML body can have at most %d of the characters \",:-?[{\", even in text, and this one has %d. Send JSON instead",
		condition, allowed, bound.Items-1)
}

func tooLarge(format string, args ...any) error {
	return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(format, args...))
}

// neverFits returns the error for something that needs more memory than the server would ever give it.
func neverFits(what string, need, allowed int64) error {
	return tooLarge("%s needs an estimated %d MiB, and %s allows %d MiB. Send fewer items, or raise the limit",
		what, need>>20, memory.DescribeLimit(), allowed>>20)
}
