// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

const searchTimeout = 3 * time.Minute

// apply models one DaemonSet: it returns an operation's outcome and the next state. The state is the DaemonSet's Value, or "" if
// it does not exist.
func apply(state string, op Operation) (Outcome, string) {
	switch {
	case op.Verb == Create && state == "":
		return OK, op.ID
	case op.Verb == Create:
		return Conflict, state
	case state == "":
		return NotFound, state
	case op.Verb == Get:
		return OK, state
	case op.Verb == Append:
		return OK, state + " " + op.ID
	case op.Precondition.Value != state:
		return Conflict, state
	case op.Verb == Update:
		return OK, op.ID
	default:
		return OK, ""
	}
}

func model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			op := input.(Operation)
			outcome, next := apply(state.(string), op)
			if op.Outcome == Unknown {
				return outcome == OK, next // effectiveOperations has removed the operations that did not commit
			}
			return outcome == op.Outcome && (outcome != OK || op.Value == next), next
		},
		DescribeOperation: func(input, _ any) string {
			op := input.(Operation)
			return fmt.Sprintf("%s %s if %q: %s %q", op.Verb, op.ID, op.Precondition.Value, op.Outcome, op.Value)
		},
	}
}

// effectiveOperations returns the operations to check. It drops an operation with an unknown outcome if that operation did not
// commit, because each such operation would double the search space.
func (x *index) effectiveOperations() []Operation {
	written, deleted := sets.New[string](), sets.New[types.UID]()
	lastValue := map[types.UID]string{}
	for _, c := range x.changes {
		written.Insert(strings.Fields(c.Value)...)
		lastValue[c.UID] = c.Value
	}
	for _, op := range x.Operations {
		if op.Verb == Delete && op.Outcome == OK {
			deleted.Insert(op.Precondition.UID)
		}
	}
	var effective []Operation
	for _, op := range slices.SortedFunc(slices.Values(x.Operations), func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) }) {
		uid := op.Precondition.UID
		_, exists := x.final[uid]
		switch {
		case op.Outcome != Unknown, written.Has(op.ID):
			effective = append(effective, op)
		case op.Verb == Delete && !exists && !deleted.Has(uid) && lastValue[uid] == op.Precondition.Value:
			// If several deletes could have committed, keep the earliest: its time window includes those of the later ones.
			deleted.Insert(uid)
			effective = append(effective, op)
		}
	}
	return effective
}

// operationsByName groups the operations by DaemonSet name. A consistent list is treated as one Get of each DaemonSet.
func (x *index) operationsByName() map[string][]porcupine.Operation {
	operations, names := x.effectiveOperations(), sets.New[string]()
	for _, op := range operations {
		names.Insert(op.Name)
	}
	var end time.Duration
	for _, list := range slices.Concat(x.Lists, x.Final) {
		end = max(end, list.Return)
		if !list.Consistent || list.Resource != DaemonSets {
			continue
		}
		for name := range names {
			get := Operation{Interval: list.Interval, Client: list.Client, Verb: Get, Name: name, Outcome: NotFound}
			if i := slices.IndexFunc(list.Items, func(item Object) bool { return item.Name == name }); i >= 0 {
				get.Outcome, get.Value = OK, list.Items[i].Value
			}
			operations = append(operations, get)
		}
	}
	byName := map[string][]porcupine.Operation{}
	for _, op := range operations {
		if op.Outcome == Unknown {
			op.Return = end
		}
		byName[op.Name] = append(byName[op.Name], porcupine.Operation{ClientId: op.Client, Input: op, Call: int64(op.Call), Return: int64(op.Return)})
	}
	return byName
}

func (x *index) checkLinearizability(report reportFunc) {
	for name, operations := range x.operationsByName() {
		if result := porcupine.CheckOperationsTimeout(model(), operations, searchTimeout); result != porcupine.Ok {
			report("found no linearization of the %d operations on DaemonSet %s: %s", len(operations), name, result)
		}
	}
}

// Visualize writes an HTML timeline to dir for each DaemonSet whose operations are not linearizable.
func (h *History) Visualize(dir string) error {
	for name, operations := range newIndex(h).operationsByName() {
		if result, info := porcupine.CheckOperationsVerbose(model(), operations, searchTimeout); result != porcupine.Ok {
			if err := porcupine.VisualizePath(model(), info, filepath.Join(dir, name+".html")); err != nil {
				return err
			}
		}
	}
	return nil
}

// Summary returns counts of the operations, events and other records that the checks examine.
func (h *History) Summary() string {
	x := newIndex(h)
	var committed, events, certificates int
	operations := x.effectiveOperations()
	for _, op := range operations {
		if op.Outcome == Unknown {
			committed++
		}
	}
	for _, w := range h.Watches {
		events += len(w.Events)
	}
	for _, object := range x.final {
		if object.Certificate != "" {
			certificates++
		}
	}
	return fmt.Sprintf("%d operations (%d committed without a response), %d revisions, %d lists, %d watch events, %d certificates, %d deletions, %d backups",
		len(operations), committed, len(x.changes), len(h.Lists), events, certificates, len(x.last)-len(x.final), len(h.Backups))
}
