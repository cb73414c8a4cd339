// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/internal/pki/apis/pki"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Lookup asks an index for the records that have a value, in order of name.
type Lookup struct {
	// Field is pki.DNSNameField or pki.CommonNameField.
	Field, Value string
	// After is the name of the last record of the previous page. A Limit of 0 means none.
	After string
	Limit int
}

// Finder performs a Lookup.
type Finder func(context.Context, Lookup) ([]*pkiv1alpha1.IssuedCertificate, error)

// WithLookups lets lists select by the fields of the index.
func WithLookups(records TableEndpoint, find Finder) LookupEndpoint {
	return LookupEndpoint{TableEndpoint: records, find: find}
}

// LookupEndpoint is the endpoint of IssuedCertificates.
type LookupEndpoint struct {
	TableEndpoint
	find Finder
}

func isLookup(options *internalversion.ListOptions) bool {
	return options != nil && options.FieldSelector != nil && slices.ContainsFunc(options.FieldSelector.Requirements(), func(r fields.Requirement) bool {
		return r.Field == pki.DNSNameField || r.Field == pki.CommonNameField
	})
}

func errUnsupportedLookup() error {
	return apierrors.NewBadRequest(fmt.Sprintf("%s=VALUE or %s=VALUE must be the only selector, of a list of the current records", pki.DNSNameField, pki.CommonNameField))
}

// List implements rest.Lister. The result of a lookup has no resource version, because each record is read by itself.
func (e LookupEndpoint) List(ctx context.Context, options *internalversion.ListOptions) (runtime.Object, error) {
	if !isLookup(options) {
		return e.TableEndpoint.List(ctx, options)
	}
	wanted := options.FieldSelector.Requirements()
	value, exact := options.FieldSelector.RequiresExactMatch(wanted[0].Field)
	hasOthers := len(wanted) > 1 || (options.LabelSelector != nil && !options.LabelSelector.Empty()) || options.ShardSelector != ""
	if !exact || value == "" || hasOthers || options.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
		return nil, errUnsupportedLookup()
	}
	lookup := Lookup{Field: wanted[0].Field, Value: value, After: options.Continue, Limit: int(max(0, options.Limit))}
	found, err := e.find(ctx, lookup)
	if err != nil {
		return nil, apierrors.NewServiceUnavailable("looking up the records: " + err.Error())
	}
	list := &pkiv1alpha1.IssuedCertificateList{Items: []pkiv1alpha1.IssuedCertificate{}}
	for _, record := range found {
		list.Items = append(list.Items, *record)
		if len(list.Items) == lookup.Limit {
			list.Continue = record.Name
		}
	}
	return list, nil
}

// Watch implements rest.Watcher. The store would take a field of the index for an empty one, and send no event.
func (e LookupEndpoint) Watch(ctx context.Context, options *internalversion.ListOptions) (watch.Interface, error) {
	if isLookup(options) {
		return nil, errUnsupportedLookup()
	}
	return e.TableEndpoint.Watch(ctx, options)
}
