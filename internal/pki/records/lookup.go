// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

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

// lookupOf returns BadRequest for a list that the index cannot provide.
func lookupOf(options *internalversion.ListOptions) (Lookup, error) {
	wanted := options.FieldSelector.Requirements()
	lookup := Lookup{Field: wanted[0].Field, After: options.Continue, Limit: int(max(0, options.Limit))}
	// The value stays empty for any other operator.
	lookup.Value, _ = options.FieldSelector.RequiresExactMatch(lookup.Field)
	if lookup.Field == pki.DNSNameField {
		lookup.Value = strings.TrimSuffix(lookup.Value, ".")
	}
	var problem string
	switch {
	case len(wanted) > 1, options.LabelSelector != nil && !options.LabelSelector.Empty(), options.ShardSelector != "":
		problem = "cannot be combined with another selector"
	case lookup.Value == "":
		problem = "needs the form FIELD=NAME, with a name that is not empty"
	case options.ResourceVersionMatch == metav1.ResourceVersionMatchExact:
		problem = "finds only the current records, not those of an exact resource version"
	case lookup.Field == pki.DNSNameField && strings.ContainsFunc(lookup.Value, func(r rune) bool { return r > unicode.MaxASCII }):
		problem = `needs an international DNS name in its ASCII form, with "xn--"`
	default:
		return lookup, nil
	}
	return Lookup{}, errUnsupportedLookup(problem)
}

func errUnsupportedLookup(problem string) error {
	return apierrors.NewBadRequest(fmt.Sprintf("a lookup by %s or %s %s", pki.DNSNameField, pki.CommonNameField, problem))
}

// List implements rest.Lister. The result of a lookup has no resource version, because each record is read by itself.
func (e LookupEndpoint) List(ctx context.Context, options *internalversion.ListOptions) (runtime.Object, error) {
	if !isLookup(options) {
		return e.TableEndpoint.List(ctx, options)
	}
	lookup, err := lookupOf(options)
	if err != nil {
		return nil, err
	}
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
		return nil, errUnsupportedLookup("cannot be watched")
	}
	return e.TableEndpoint.Watch(ctx, options)
}
