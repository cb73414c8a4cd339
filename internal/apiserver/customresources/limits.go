// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"sync"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver"
	listers "k8s.io/apiextensions-apiserver/pkg/client/listers/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

const (
	// smallBytes is the size up to which a JSON document cannot have too many items, because each takes at least two bytes.
	smallBytes = 2 * patch.MaxKeyed
	// cachedSchemas is the number of CRD versions whose schemas are kept. Only large writes need one.
	cachedSchemas = 32
)

// limiter rejects writes that would take too much CPU time. See ADR 0012. The built-in kinds accept an object with too many list
// items and map entries, and leave its managedFields unchanged. Upstream's field manager for custom resources cannot be made to
// do that, so such an object is rejected.
type limiter struct {
	definitions  listers.CustomResourceDefinitionLister
	maxBodyBytes int64
	// estimators maps a schemaKey to a *patch.CostEstimator.
	estimators *lru.Cache
}

// schemaKey identifies the schema of one version of a CRD.
type schemaKey struct {
	uid        types.UID
	generation int64
	version    string
}

func newLimiter(definitions listers.CustomResourceDefinitionLister, maxBodyBytes int64) limiter {
	return limiter{definitions: definitions, maxBodyBytes: maxBodyBytes, estimators: lru.New(cachedSchemas)}
}

// filter checks a create at once. It leaves the check of an update or a patch to the storage, which has the current object.
func (l limiter) filter(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		info, ok := request.RequestInfoFrom(r.Context())
		if !ok || !info.IsResourceRequest || r.Body == nil || (info.Verb != "create" && info.Verb != "update" && info.Verb != "patch") {
			next.ServeHTTP(w, r)
			return
		}
		// The server's own writes add only conditions and finalizers. Checking them would slow down the installation of large CRDs.
		if requestctx.HasServerUser(r.Context()) {
			next.ServeHTTP(w, r)
			return
		}
		mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
		r = r.WithContext(r.Context())
		c := write{isPatch: info.Verb == "patch", mediaType: strings.ToLower(strings.TrimSpace(mediaType)), body: filters.PeekBody(r, l.maxBodyBytes)}
		c.estimator = sync.OnceValue(func() *patch.CostEstimator { return l.estimatorFor(info) })
		if info.Verb != "create" {
			r = r.WithContext(patch.WithCheck(r.Context(), c.check))
		} else if err := c.check(&unstructured.Unstructured{}); err != nil {
			responsewriters.ErrorNegotiated(err, apiserver.Codecs, schema.GroupVersion{Version: "v1"}, w, r)
			return
		}
		if types.PatchType(c.mediaType) == types.StrategicMergePatchType {
			defer patch.RecoverInvalidMergeKey(apiserver.Codecs, w, r)
		}
		next.ServeHTTP(w, r)
	})
}

// estimatorFor returns an estimator that knows the schema of the requested custom resource. For a CRD itself it has no schema,
// and counts every map and every list of maps.
func (l limiter) estimatorFor(info *request.RequestInfo) *patch.CostEstimator {
	estimator := patch.NewCostEstimator(patch.Sets{"finalizers": true, "storedVersions": true})
	crd, err := l.definitions.Get(info.Resource + "." + info.APIGroup)
	if err != nil || !apihelpers.HasServedCRDVersion(crd, info.APIVersion) {
		return estimator
	}
	key := schemaKey{crd.UID, crd.Generation, info.APIVersion}
	if found, ok := l.estimators.Get(key); ok {
		return found.(*patch.CostEstimator)
	}
	// Without a usable schema, the field manager deduces the types as well.
	if document, err := builder.BuildOpenAPIV3(crd, info.APIVersion, builder.Options{}); err == nil {
		if converter, err := managedfields.NewTypeConverter(document.Components.Schemas, crd.Spec.PreserveUnknownFields); err == nil {
			empty := &unstructured.Unstructured{}
			empty.SetGroupVersionKind(schema.GroupVersionKind{Group: info.APIGroup, Version: info.APIVersion, Kind: crd.Spec.Names.Kind})
			_ = estimator.Register(converter, empty)
		}
	}
	l.estimators.Add(key, estimator)
	return estimator
}

// write is a create, update or patch request.
type write struct {
	isPatch   bool
	mediaType string
	body      []byte
	estimator func() *patch.CostEstimator
}

// check returns a 413 error if the write is too expensive. The handler reports a malformed request.
func (w write) check(stored runtime.Object) error {
	// A YAML alias can expand a small document.
	small := len(w.body) <= smallBytes && (!strings.Contains(w.mediaType, "yaml") || json.Valid(w.body) || bytes.IndexByte(w.body, '*') < 0)
	if small && !w.isPatch {
		return nil
	}
	if _, custom := stored.(*unstructured.Unstructured); !custom {
		var err error
		if stored, err = apiserver.Scheme.ConvertToVersion(stored, apiextensionsv1.SchemeGroupVersion); err != nil {
			return err
		}
	}
	if !w.isPatch {
		return w.checkResult(stored, w.body, w.mediaType)
	}
	current, err := runtime.DefaultUnstructuredConverter.ToUnstructured(stored)
	if err != nil {
		return err
	}
	// Encode the content, because a custom resource that does not exist yet has no kind.
	encoded, err := json.Marshal(current)
	if err != nil {
		return err
	}
	kind := types.PatchType(w.mediaType)
	small = small && len(w.body)+len(encoded) <= smallBytes
	if kind == types.ApplyYAMLPatchType || kind == types.ApplyCBORPatchType {
		if small {
			return nil
		}
		return w.estimator().Check(kind, w.body, stored)
	}
	// The cost of the other patch types does not depend on the schema.
	if err := patch.NewCostEstimator(nil).Check(kind, w.body, stored); err != nil || small {
		return err
	}
	return w.checkResult(stored, applyPatch(kind, w.body, encoded), runtime.ContentTypeJSON)
}

// applyPatch returns the patched document, or nil if the patch does not apply. It treats a strategic merge patch, which only CRDs
// accept, as a merge patch.
func applyPatch(kind types.PatchType, body, document []byte) []byte {
	if kind != types.JSONPatchType {
		patched, _ := jsonpatch.MergePatch(document, body)
		return patched
	}
	const maxOperations = 10_000 // the handler rejects more
	operations, err := jsonpatch.DecodePatch(body)
	if err != nil || len(operations) > maxOperations {
		return nil
	}
	patched, _ := operations.Apply(document)
	return patched
}

// checkResult checks the object that would replace the stored one. An object that is already over a limit may shrink, so that
// its finalizers can be removed.
func (w write) checkResult(stored runtime.Object, encoded []byte, mediaType string) error {
	result := decode(encoded, mediaType)
	if result == nil {
		return nil
	}
	items, err := w.estimator().Keyed(result)
	if err != nil {
		return err
	}
	if items > patch.MaxKeyed {
		if before, err := w.estimator().Keyed(stored); err != nil || items > before {
			return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
				"An object can have at most %d individually owned list items and map entries, got %d: make large lists and maps atomic in the schema",
				patch.MaxKeyed, items))
		}
	}
	if managers := result.GetManagedFields(); patch.TooManyOwned(managers) {
		if before, err := meta.Accessor(stored); err != nil || !reflect.DeepEqual(managers, before.GetManagedFields()) {
			return apierrors.NewRequestEntityTooLargeError("metadata.managedFields has too many fields: omit it from the request")
		}
	}
	return nil
}

// decode returns nil if the document is not an object.
func decode(encoded []byte, mediaType string) *unstructured.Unstructured {
	result := &unstructured.Unstructured{}
	var err error
	switch mediaType {
	case runtime.ContentTypeProtobuf: // only CRDs accept it
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err = runtime.DecodeInto(apiserver.Codecs.UniversalDeserializer(), encoded, crd); err == nil {
			result.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(crd)
		}
	case runtime.ContentTypeCBOR:
		err = cbor.Unmarshal(encoded, &result.Object)
	case runtime.ContentTypeYAML:
		err = yaml.Unmarshal(encoded, &result.Object)
	default:
		err = json.Unmarshal(encoded, &result.Object)
	}
	if err != nil || result.Object == nil {
		return nil
	}
	return result
}
