// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage"
)

// latestRevision in a continue token stands for the revision at the time of the next request. A token cannot have 0.
const latestRevision = -1

// continueToken returns "" for an empty key.
func continueToken(after Key, prefix string, revision int64) (string, error) {
	if after == (Key{}) {
		return "", nil
	}
	return storage.EncodeContinue(after.path()+"\x00", prefix, cmp.Or(revision, latestRevision))
}

// expiredPage returns a 410 with a token for the rest of the list.
func expiredPage(after Key, prefix string) error {
	token, err := continueToken(after, prefix, latestRevision)
	if err != nil {
		return err
	}
	expired := apierrors.NewResourceExpired("the continue token has expired. Start a new list for a consistent result, " +
		"or pass the continue token of this response to get the remaining objects as they are now")
	expired.ErrStatus.Continue = token
	return expired
}

// start returns the position and the revision of a page.
func (a *adapter[Item, T]) start(ctx context.Context, prefix string, opts storage.ListOptions) (Key, int64, error) {
	if opts.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
		return Key{}, 0, apierrors.NewBadRequest(fmt.Sprintf("%s do not support resourceVersionMatch=Exact", a.resource))
	}
	current, err := a.revision(ctx, opts.ResourceVersion)
	if err != nil || !opts.Recursive || opts.Predicate.Continue == "" {
		return Key{}, current, err
	}
	revision, from, err := storage.ValidateListOptions(prefix, a.Versioner(), opts)
	if err != nil {
		return Key{}, 0, err
	}
	after := a.parse(strings.TrimSuffix(from, "\x00"))
	if !after.isText() || revision > current {
		return Key{}, 0, apierrors.NewBadRequest("invalid continue token")
	}
	if revision == 0 {
		revision = current
	}
	return after, revision, nil
}
