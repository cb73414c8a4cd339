// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/sharding"
	"k8s.io/apiserver/pkg/storage"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
)

// Query describes the objects that a request needs from the List method of a computed resource. List can use it to do less
// work, but may return more objects, in any order: the server filters, sorts and pages them.
type Query struct {
	// Namespace is empty for all namespaces, and for a cluster-scoped resource.
	Namespace string
	// Name is empty unless the request is for one name.
	Name string
	// Labels and Fields are never nil. They match everything if the resource has a View method, which changes what they match.
	Labels labels.Selector
	Fields fields.Selector

	// The remaining fields are set only for a resource with a Create, Update, Delete or Watch method.

	// After is the last object of the previous page, or empty. A List that uses Limit must return only later objects.
	After Key
	// Limit, unless it is 0, lets List return only the first Limit objects in the order of their keys.
	Limit int
	// Revision is 0, or a result of the Revision method. List should return the objects as they were at that revision, and
	// must not return an older state. Watch sends the changes after it.
	Revision int64
	// MaxObjects and MaxBytes let a List that knows the stored sizes save calls. Limit is low, because each object might
	// have the largest size. After Limit objects, List may add the next ones while the result stays within both numbers.
	MaxObjects int
	MaxBytes   int64
}

// ComputedConfig configures a computed resource. T is a pointer to the kind's Go type, which is Item.
type ComputedConfig[Item any, T interface {
	*Item
	Object
}] struct {
	Resource               schema.GroupResource
	Singular               string
	Namespaced             bool
	ShortNames, Categories []string
	// NewList returns an empty list.
	NewList func() runtime.Object
	// Fields is optional. It returns the selectable fields besides the name and the namespace.
	Fields func(T) fields.Set
	Table  rest.TableConvertor
	// List and Get are the author's methods. Get and View are optional.
	List func(context.Context, Query) ([]Item, error)
	Get  func(ctx context.Context, namespace, name string) (T, error)
	View ViewFunc[T]
}

// Computed is a read-only resource whose objects are computed for each request. It has no watch and no delete, so garbage
// collectors, quota controllers and namespace deletion skip it.
type Computed[Item any, T interface {
	*Item
	Object
}] struct {
	rest.TableConvertor
	config ComputedConfig[Item, T]
}

// NewComputed returns the endpoint of a computed resource.
func NewComputed[Item any, T interface {
	*Item
	Object
}](config ComputedConfig[Item, T]) *Computed[Item, T] {
	return &Computed[Item, T]{TableConvertor: config.Table, config: config}
}

// WithoutView returns a getter of complete objects, for the resource's actions and streams.
func (c *Computed[Item, T]) WithoutView() rest.Getter {
	config := c.config
	config.View = nil
	return NewComputed(config)
}

// New implements rest.Storage.
func (*Computed[Item, T]) New() runtime.Object { return T(new(Item)) }

// Destroy implements rest.Storage. There is no store to close.
func (*Computed[Item, T]) Destroy() {}

// NewList implements rest.Lister.
func (c *Computed[Item, T]) NewList() runtime.Object { return c.config.NewList() }

// NamespaceScoped implements rest.Scoper.
func (c *Computed[Item, T]) NamespaceScoped() bool { return c.config.Namespaced }

// GetSingularName implements rest.SingularNameProvider.
func (c *Computed[Item, T]) GetSingularName() string { return c.config.Singular }

// ShortNames implements rest.ShortNamesProvider.
func (c *Computed[Item, T]) ShortNames() []string { return c.config.ShortNames }

// Categories implements rest.CategoriesProvider.
func (c *Computed[Item, T]) Categories() []string { return c.config.Categories }

// Get implements rest.Getter.
func (c *Computed[Item, T]) Get(ctx context.Context, name string, _ *metav1.GetOptions) (runtime.Object, error) {
	query := Query{Namespace: request.NamespaceValue(ctx), Name: name, Labels: labels.Everything(), Fields: fields.Everything()}
	source := c.list
	if c.config.Get != nil {
		source = c.get
	}
	objects, err := c.compute(ctx, query, source)
	if err != nil {
		return nil, err
	}
	if len(objects) > 0 {
		if obj, visible, err := c.config.View.apply(ctx, objects[0]); err != nil {
			return nil, err
		} else if visible {
			return obj.DeepCopyObject(), nil
		}
	}
	return nil, apierrors.NewNotFound(c.config.Resource, name)
}

// List implements rest.Lister. Each page is computed anew, and starts after the last name of the previous page.
func (c *Computed[Item, T]) List(ctx context.Context, options *metainternalversion.ListOptions) (runtime.Object, error) {
	predicate, err := c.predicate(options)
	if err != nil {
		return nil, err
	}
	after, err := parseContinue(predicate.Continue)
	if err != nil {
		return nil, err
	}
	query := Query{Namespace: request.NamespaceValue(ctx), Labels: predicate.Label, Fields: predicate.Field}
	query.Name, _ = predicate.Field.RequiresExactMatch("metadata.name")
	if c.config.View != nil { // the result must not depend on a hidden value
		query.Labels, query.Fields = labels.Everything(), fields.Everything()
	}
	objects, err := c.compute(ctx, query, c.list)
	if err != nil {
		return nil, err
	}

	list := c.NewList()
	var page []runtime.Object
	var last Key
	for _, obj := range objects {
		current := keyOf(obj)
		if current.compare(after) <= 0 {
			continue
		}
		obj, selected, err := c.config.View.apply(ctx, obj)
		if err == nil && selected {
			selected, err = predicate.Matches(obj)
		}
		if err != nil {
			return nil, err
		} else if !selected {
			continue
		}
		if predicate.Limit > 0 && int64(len(page)) == predicate.Limit {
			list.(metav1.ListInterface).SetContinue(last.token())
			break
		}
		page, last = append(page, obj.DeepCopyObject()), current
	}
	predicate.SetShardInfoOnList(list)
	return list, meta.SetList(list, page)
}

func (c *Computed[Item, T]) predicate(options *metainternalversion.ListOptions) (p storage.SelectionPredicate, err error) {
	p = storage.SelectionPredicate{Label: labels.Everything(), Field: fields.Everything(), GetAttrs: c.attributes}
	if options == nil {
		return p, nil
	}
	if options.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
		return p, apierrors.NewBadRequest(fmt.Sprintf("%s are computed and have no history, so resourceVersionMatch=Exact is not supported", c.config.Resource))
	}
	p.Limit, p.Continue = options.Limit, options.Continue
	if options.LabelSelector != nil {
		p.Label = options.LabelSelector
	}
	if options.FieldSelector != nil {
		p.Field = options.FieldSelector
	}
	if options.ShardSelector != "" && utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch) {
		if p.ShardSelector, err = sharding.Parse(options.ShardSelector); err != nil {
			return p, apierrors.NewBadRequest("invalid shard selector: " + err.Error())
		}
	}
	return p, nil
}

func (c *Computed[Item, T]) attributes(obj runtime.Object) (labels.Set, fields.Set, error) {
	typed, selectable := obj.(T), fields.Set{}
	if c.config.Fields != nil {
		selectable = c.config.Fields(typed)
	}
	selectable["metadata.name"], selectable["metadata.namespace"] = typed.GetName(), typed.GetNamespace()
	return typed.GetLabels(), selectable, nil
}

func (c *Computed[Item, T]) list(ctx context.Context, query Query) ([]T, error) {
	items, err := c.config.List(ctx, query)
	objects := make([]T, len(items))
	for i := range items {
		objects[i] = &items[i]
	}
	return objects, err
}

func (c *Computed[Item, T]) get(ctx context.Context, query Query) ([]T, error) {
	obj, err := c.config.Get(ctx, query.Namespace, query.Name)
	if obj == nil {
		return nil, err
	}
	return []T{obj}, err
}

// compute returns the objects of source that have the query's namespace and name, in order. The author may share them, so they
// must not be modified.
func (c *Computed[Item, T]) compute(ctx context.Context, query Query, source func(context.Context, Query) ([]T, error)) ([]T, error) {
	objects, err := call(ctx, func() ([]T, error) {
		objects, err := source(ctx, query)
		if err != nil {
			return nil, err
		}
		slices.SortFunc(objects, func(a, b T) int { return keyOf(a).compare(keyOf(b)) })
		return objects, c.checkKeys(objects)
	})
	if query.Name != "" && apierrors.IsNotFound(err) {
		return nil, nil // a missing object and a hidden one must get the same response
	} else if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(objects, func(obj T) bool {
		return (query.Namespace != "" && obj.GetNamespace() != query.Namespace) || (query.Name != "" && obj.GetName() != query.Name)
	}), nil
}

// checkKeys rejects sorted objects that could not be addressed or paged. The errors omit names, which the user may not be allowed
// to see.
func (c *Computed[Item, T]) checkKeys(objects []T) error {
	for i, obj := range objects {
		switch {
		case obj.GetName() == "":
			return errors.New("the handler returned an object without metadata.name")
		case c.config.Namespaced && obj.GetNamespace() == "":
			return errors.New("the handler returned an object without metadata.namespace")
		case !c.config.Namespaced && obj.GetNamespace() != "":
			return errors.New("the handler returned a cluster-scoped object with metadata.namespace")
		case i > 0 && keyOf(obj) == keyOf(objects[i-1]):
			return errors.New("the handler returned two objects with the same name")
		}
	}
	return nil
}

// Key is the position of an object in a list. Keys are ordered by the bytes of the namespace, and then of the name.
type Key struct {
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

func keyOf(obj metav1.Object) Key { return Key{obj.GetNamespace(), obj.GetName()} }

func (k Key) compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Namespace, other.Namespace), cmp.Compare(k.Name, other.Name))
}

func (k Key) token() string {
	text, _ := json.Marshal(k) // strings always encode
	return base64.RawURLEncoding.EncodeToString(text)
}

func parseContinue(token string) (after Key, err error) {
	if token == "" {
		return Key{}, nil
	}
	text, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || json.Unmarshal(text, &after) != nil || after.Name == "" {
		return Key{}, apierrors.NewBadRequest("invalid continue token; pass metadata.continue of the previous page unchanged")
	}
	return after, nil
}
