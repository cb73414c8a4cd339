// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package assumptions records what a test cluster takes for granted because it runs no containers.
package assumptions

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

// Kind says what was assumed.
type Kind string

// The kinds of assumptions.
const (
	HelmTest     Kind = "HelmTest"
	HelmHook     Kind = "HelmHook"
	Job          Kind = "Job"
	Webhook      Kind = "Webhook"
	APIService   Kind = "APIService"
	Reference    Kind = "Reference"
	SharedVolume Kind = "SharedVolume"
	NoPods       Kind = "NoPods"
	PodSigner    Kind = "PodSigner"
)

// maxPerKind bounds the memory of a cluster that runs Jobs for a long time.
const maxPerKind = 10000

// Assumption is something that a real cluster would have run or checked.
type Assumption struct {
	Kind Kind
	// Subject names the object or webhook, such as "Pod default/web-test".
	Subject string
	// Detail is optional, and says where the subject is used, or why it has no pods.
	Detail string
}

// Log holds one assumption for each kind and subject. The zero value is empty, and is safe for concurrent use.
type Log struct {
	mu       sync.Mutex
	details  map[Kind]map[string]string
	updaters []func(context.Context) error
}

// Add records an assumption, unless its subject already has one of that kind.
func (l *Log) Add(a Assumption) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(a)
}

// Replace is like Add, but also updates the detail.
func (l *Log) Replace(a Assumption) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.details[a.Kind], a.Subject)
	l.add(a)
}

func (l *Log) add(a Assumption) {
	if l.details == nil {
		l.details = map[Kind]map[string]string{}
	}
	if l.details[a.Kind] == nil {
		l.details[a.Kind] = map[string]string{}
	}
	if _, found := l.details[a.Kind][a.Subject]; !found && len(l.details[a.Kind]) < maxPerKind {
		l.details[a.Kind][a.Subject] = a.Detail
	}
}

// Withdraw removes an assumption that has come true.
func (l *Log) Withdraw(kind Kind, subject string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.details[kind], subject)
}

// BeforeList registers a function that brings the log up to date. A command can end before a controller has seen its last write.
func (l *Log) BeforeList(update func(context.Context) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.updaters = append(l.updaters, update)
}

// List returns the assumptions, sorted by kind and subject. With an error, they may be incomplete.
func (l *Log) List(ctx context.Context) ([]Assumption, error) {
	l.mu.Lock()
	updaters := slices.Clone(l.updaters)
	l.mu.Unlock()
	var errs []error
	for _, update := range updaters {
		errs = append(errs, update(ctx))
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	var all []Assumption
	for _, kind := range slices.Sorted(maps.Keys(l.details)) {
		for _, subject := range slices.Sorted(maps.Keys(l.details[kind])) {
			all = append(all, Assumption{Kind: kind, Subject: subject, Detail: l.details[kind][subject]})
		}
	}
	return all, errors.Join(errs...)
}
