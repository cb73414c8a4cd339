// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"errors"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/internal/memory"
)

// responseFormat describes what the encoding of a response holds in memory.
type responseFormat struct {
	// buffered is true if a list is encoded as a whole before it is sent.
	buffered bool
	// indented is true for YAML and pretty-printed JSON.
	indented, yaml bool
	// table is true for a Table. Its rows have whole objects only if withObjects is true.
	table, withObjects bool
}

const (
	// A list page of a resource without a watch cache may use at most 1/pageShare of the memory limit.
	pageShare = 32
	// A list that needs at most 1/roughShare of the memory limit by a rough estimate gets no exact one.
	roughShare = 16
)

// GetList implements storage.Interface. A page that does not fit in memory is shortened, which the API allows.
func (s *guardedStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	if s.guard.memory == nil {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	// Never reject the server's internal list of CertificateRevocations, which has no user in its context.
	if _, ok := request.UserFrom(ctx); !ok {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	if !s.cached && opts.Recursive {
		opts.Predicate.Limit = min(opts.Predicate.Limit, memory.Limit()/pageShare/max(s.largestSize.Load(), 1)+1)
	}
	for {
		op := &operation{Context: ctx, isList: opts.Recursive}
		err := s.Interface.GetList(op, key, opts, list)
		if err == nil {
			op.refusal = s.guard.ReserveResponse(ctx, list)
		}
		if op.refusal == nil {
			return err
		}
		if opts.Predicate.Limit <= 1 || !opts.Recursive || isDeleteCollection(ctx) {
			return insufficientStorage("%v. A list takes less memory with the parameter limit, and as compact JSON or protobuf", op.refusal)
		}
		opts.Predicate.Limit = max(min(opts.Predicate.Limit, int64(meta.LenList(list)))/4, 1)
		if err := meta.SetList(list, nil); err != nil {
			return err
		}
	}
}

// isDeleteCollection reports whether the request is a deletecollection. All of its pages end up in one response, so
// shorter pages would not help.
func isDeleteCollection(ctx context.Context) bool {
	info, ok := request.RequestInfoFrom(ctx)
	return ok && info.Verb == "deletecollection"
}

// withFormatAdvice adds the way out to the refusal of an indented response.
func withFormatAdvice(err error) error {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.Status().Code == http.StatusInsufficientStorage {
		return insufficientStorage("%v. An object takes less memory as compact JSON or protobuf", err)
	}
	return err
}

// AddTables tells the Guard the columns of a group's resources. Without them, it assumes that a row shows the whole object.
func (g *Guard) AddTables(group string, endpoints map[string]rest.Storage) {
	for name, endpoint := range endpoints {
		if convertor, ok := endpoint.(rest.TableConvertor); ok {
			g.tables.Store(schema.GroupResource{Group: group, Resource: name}, convertor)
		}
	}
}

// ReserveResponse reserves the memory for encoding a list. Guard.Filter releases the memory when the request ends.
func (g *Guard) ReserveResponse(ctx context.Context, list runtime.Object) error {
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok || state.items.own || (state.info.Verb != "list" && state.info.Verb != "deletecollection") || !state.format().buffered {
		return nil
	}
	size, err := g.listCost(ctx, list, state)
	if err != nil {
		return err
	}
	if err := g.memory.admit(ctx, size, maintenance); err != nil {
		return err
	}
	state.responseBytes.Add(size)
	return nil
}

// listCost estimates the memory to encode a list. It stops once the list cannot fit.
func (g *Guard) listCost(ctx context.Context, list runtime.Object, state *requestState) (int64, error) {
	format, limit := state.format(), memory.Limit()
	if rough := bufferCopies * memory.SizeOf(list); !format.indented && rough <= limit/roughShare {
		return rough, nil
	}
	var size int64
	err := meta.EachListItem(list, func(item runtime.Object) error {
		if size > limit {
			return nil
		}
		cost, err := g.encodingCost(g.shown(ctx, item, state), format)
		size += cost
		return err
	})
	return size, err
}

// shown returns what the response has of an item. The cells of a table can be far larger than the metadata.
func (g *Guard) shown(ctx context.Context, item runtime.Object, state *requestState) any {
	format := state.format()
	convertor, known := g.tables.Load(schema.GroupResource{Group: state.info.APIGroup, Resource: state.info.Resource})
	if !format.table || !known {
		return g.Items.Versioned(item)
	}
	table, err := convertor.(rest.TableConvertor).ConvertToTable(ctx, item, &metav1.TableOptions{NoHeaders: true})
	if err != nil || len(table.Rows) != 1 {
		return item // the endpoint reports the error
	}
	if metadata := document.ObjectMeta(item); metadata != nil && !format.withObjects {
		return append(table.Rows[0].Cells, metadata)
	}
	return append(table.Rows[0].Cells, g.Items.Versioned(item))
}

// anyConversion makes content negotiation accept response conversions, such as to a Table, as the resource endpoints do.
type anyConversion struct {
	negotiation.EndpointRestrictions
}

// AllowsMediaTypeTransform implements negotiation.EndpointRestrictions.
func (anyConversion) AllowsMediaTypeTransform(_, _ string, target *schema.GroupVersionKind) bool {
	return target == nil || target.Group == metav1.GroupName
}

// preferCompact disables pretty-printing, which is the default for curl and browsers, if memory is low. It modifies the request,
// so the caller must pass a copy.
func preferCompact(r *http.Request) {
	query := r.URL.Query()
	if status := memory.ReadStatus(); query.Get("pretty") == "" && status.Live > status.Limit/5 {
		query.Set("pretty", "false")
		r.URL = new(*r.URL)
		r.URL.RawQuery = query.Encode()
	}
}

func formatOf(r *http.Request, s runtime.NegotiatedSerializer) responseFormat {
	options, info, err := negotiation.NegotiateOutputMediaType(r, s, anyConversion{negotiation.DefaultEndpointRestrictions})
	if err != nil {
		return responseFormat{} // the endpoint reports the error
	}
	format := responseFormat{yaml: info.MediaType == runtime.ContentTypeYAML, table: options.Convert != nil && options.Convert.Kind == "Table"}
	format.indented = format.yaml || info.Serializer.Identifier() != options.Accepted.Serializer.Identifier()
	format.withObjects = format.table && r.URL.Query().Get("includeObject") == "Object"
	streams := info.MediaType == runtime.ContentTypeJSON || info.MediaType == runtime.ContentTypeProtobuf
	format.buffered = format.table || format.indented || !streams
	return format
}
