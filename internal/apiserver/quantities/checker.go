// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package quantities

import (
	"bytes"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"sync"

	"github.com/emicklei/go-restful/v3"
	fxcbor "github.com/fxamacker/cbor/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/types"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// cborPrefix is the tag with which Kubernetes begins a CBOR document.
const cborPrefix = "\xd9\xd9\xf7"

// plainCBOR accepts no chunks and no tags, so each string is in the document as it is decoded. The options are valid.
//
//nolint:gochecknoglobals // a mode is immutable
var plainCBOR, _ = fxcbor.DecOptions{IndefLength: fxcbor.IndefLengthForbidden, TagsMd: fxcbor.TagsForbidden}.DecMode()

// anyCBOR accepts every document that the decoder finds well formed.
//
//nolint:gochecknoglobals // a mode is immutable
var anyCBOR, _ = fxcbor.DecOptions{MaxNestedLevels: math.MaxUint16, MaxArrayElements: math.MaxInt32, MaxMapPairs: math.MaxInt32}.DecMode()

// Checker checks bodies. It is safe for concurrent use.
type Checker struct {
	kinds func() kinds
}

// kinds has the shapes of the kinds that have quantities.
type kinds struct {
	byName map[schema.GroupVersionKind]*shape
	root   position
}

// NewChecker returns a Checker that knows the kinds of the schemes.
func NewChecker(schemes ...*runtime.Scheme) *Checker {
	return &Checker{kinds: sync.OnceValue(func() kinds {
		all, known := kinds{byName: map[schema.GroupVersionKind]*shape{}}, map[reflect.Type]*shape{}
		for _, scheme := range schemes {
			for kind, goType := range scheme.AllKnownTypes() {
				if s := shapeOf(goType, known); s != nil && all.byName[kind] == nil {
					all.byName[kind] = s
					all.root = all.root.with(s)
				}
			}
		}
		return all
	})}
}

// Filter returns a go-restful filter that checks the bodies of writes. A JSON patch also needs CheckJSONPatch with the stored object.
// The server's own writes pass, because they repeat what is stored.
func (c *Checker) Filter(maxBodyBytes int64, s runtime.NegotiatedSerializer) restful.FilterFunction {
	return func(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
		if route := r.SelectedRoute(); route != nil && decodesBody(route) && r.Request.Body != nil && !requestctx.HasServerUser(r.Request.Context()) {
			mediaType, _, _ := strings.Cut(r.Request.Header.Get("Content-Type"), ";")
			target, _ := route.Metadata()[genericapi.RouteMetaGVK].(metav1.GroupVersionKind)
			body := filters.PeekBody(r.Request, maxBodyBytes)
			if err := c.check(strings.ToLower(strings.TrimSpace(mediaType)), body, schema.GroupVersionKind(target)); err != nil {
				responsewriters.ErrorNegotiated(err, s, schema.GroupVersion{Version: "v1"}, w, r.Request)
				return
			}
		}
		chain.ProcessFilter(r, w)
	}
}

func decodesBody(route restful.RouteReader) bool {
	action := route.Metadata()[genericapi.RouteMetaAction]
	return action == "post" || action == "put" || action == "patch" || action == "delete" || action == "deletecollection"
}

// check leaves a malformed body to the handler, unless the decoder could reach a quantity in it.
func (c *Checker) check(mediaType string, body []byte, target schema.GroupVersionKind) error {
	switch {
	case len(body) == 0:
		return nil
	case mediaType == string(types.JSONPatchType):
		return c.CheckJSONPatch(body, nil)
	case mediaType == runtime.ContentTypeProtobuf:
		return c.checkProtobuf(body, target)
	case strings.HasSuffix(mediaType, "cbor"):
		return c.checkCBOR(body)
	case strings.HasSuffix(mediaType, "yaml"):
		// Escapes, tags and UTF-16 can spell a quantity.
		if !mayHaveInJSON(body) && (!bytes.ContainsAny(body, "\\!\x00") || json.Valid(body)) {
			return nil
		}
		converted, _ := yaml.YAMLToJSON(body)
		return checkJSON(converted, c.kinds().root, "")
	case mayHaveInJSON(body):
		return checkJSON(body, c.kinds().root, "")
	}
	return nil
}

func (c *Checker) checkCBOR(body []byte) error {
	if !mayHave(body, false) && plainCBOR.Wellformed(bytes.TrimPrefix(body, []byte(cborPrefix))) == nil {
		return nil
	}
	if anyCBOR.Wellformed(body) != nil { // the decoder checks this first
		return nil
	}
	var content any
	if err := cbor.Unmarshal(body, &content); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	converted, err := json.Marshal(content)
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	return checkJSON(converted, c.kinds().root, "")
}
