// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package history describes what the clients of an API server saw, and checks it for consistency.
//
// No check depends on how long a request took. A revision is a resourceVersion; all resources share one sequence.
package history

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// Resource is a plural resource name.
type Resource string

// The resources that clients use.
const (
	DaemonSets Resource = "daemonsets"
	CSRs       Resource = "certificatesigningrequests"
	ConfigMaps Resource = "configmaps"
)

// History is the record of one run.
type History struct {
	// Operations are the requests for the DaemonSets that clients modify concurrently, including failed requests.
	Operations []Operation
	// Responses are the objects returned by successful writes and gets.
	Responses []Object
	Lists     []List
	Watches   []Watch
	Deletions []Deletion
	Backups   []Backup
	// Final holds a consistent list of each resource. These lists are read after all other requests have returned.
	Final []List
}

// Key identifies an object by name. The names in a run are unique across namespaces.
type Key struct {
	Resource Resource
	Name     string
}

// Object is one version of an API object.
type Object struct {
	Key
	UID      types.UID
	Revision int64
	// Digest is a hash of the object's contents.
	Digest string
	// Value lists the IDs of the operations that produced this version of a DaemonSet, separated by spaces.
	Value string `json:",omitempty"`
	// Approved reports whether a CSR is approved. Certificate is a hash of its status.certificate.
	Approved    bool   `json:",omitempty"`
	Certificate string `json:",omitempty"`
}

// String implements fmt.Stringer.
func (o Object) String() string { return fmt.Sprintf("%s/%s@%d", o.Resource, o.Name, o.Revision) }

// Verb is the type of an Operation.
//
// Update and Delete are conditional on a version that a client has read, and Append preserves the existing value. Every write is
// therefore observed before it is overwritten. This lets the checks determine whether a request without a response was committed.
type Verb string

// The supported values of Verb.
const (
	Get    Verb = "get"
	Create Verb = "create"
	Update Verb = "update"
	Append Verb = "append"
	Delete Verb = "delete"
)

// Outcome is the result of a request.
type Outcome string

// The outcomes. A write with an Unknown outcome may commit at any time after it was sent, or never.
const (
	OK       Outcome = "ok"
	NotFound Outcome = "not found"
	Conflict Outcome = "conflict"
	Unknown  Outcome = "unknown"
)

// Interval is when a request was in flight, measured from the start of the run.
type Interval struct{ Call, Return time.Duration }

// Operation is a request on one DaemonSet.
type Operation struct {
	Interval
	Client int
	Verb   Verb
	Name   string
	// ID is the unique value that Create, Update and Append write.
	ID string
	// Precondition is the version that Update and Delete require.
	Precondition Object `json:",omitzero"`
	Outcome      Outcome
	// Value is the Object.Value of the DaemonSet in the response.
	Value string
}

// List is a complete list of a resource: all pages, or all initial events of a watch.
type List struct {
	Interval
	Client   int
	Resource Resource
	// If Consistent is true, the list requested the latest state. Otherwise it requested MinRevision or newer, or exactly
	// MinRevision if Exact is true.
	Consistent, Exact bool
	MinRevision       int64

	Revision int64
	Items    []Object
}

// Watch is one stream of all changes to a resource. Its From field is the revision after which the stream starts. From is always
// the revision of an earlier recorded List, or the last revision of an earlier recorded Watch.
type Watch struct {
	Resource Resource
	From     int64
	Events   []Event
}

// End returns the revision that the watch has reached.
func (w Watch) End() int64 {
	if len(w.Events) == 0 {
		return w.From
	}
	return w.Events[len(w.Events)-1].Object.Revision
}

// Event is a watch event.
type Event struct {
	Type   watch.EventType
	Object Object
}

// Deletion records that an object may disappear, because a client tried to delete the object, its only owner or its namespace.
type Deletion struct {
	UID types.UID
	// Acknowledged means that the request succeeded, so the object must disappear.
	Acknowledged bool
}

// Backup is the contents of a restored backup.
type Backup struct {
	// MinRevision is a revision that the server acknowledged before the backup began, so the backup must include it.
	MinRevision int64
	Lists       []List
}
