// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package rollback keeps a database that went back in time from reviving credentials. Its tokens may have been used or
// deleted since, so they are removed. Nobody can tell which series of self-renewals had ended, so they are all put on
// hold.
package rollback

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/klog/v2"
)

const (
	// HoldKey is the etcd key that exists during a hold. Its value is the Timestamp of the restore. In embedded etcd it
	// has no prefix, because a restore does not know the server's flags.
	HoldKey = "rollback.pinnace.dev/renewal-hold"
	// HoldPath is the URL path at which a DELETE ends the hold.
	HoldPath = "/pki/renewal-hold"
	// Remedy tells an administrator how to end the hold.
	Remedy = `repeat the revocations and ACME withdrawals that were made after the backup, and then run "pinnace certificate resume-renewals"`
)

// Timestamp encodes a time as the value of an etcd key.
func Timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Hold stops the self-renewal of certificates that were issued before a restore.
type Hold struct {
	KV clientv3.KV
	// Prefix is empty for embedded etcd. For external etcd it is --etcd-prefix, followed by a slash.
	Prefix string
}

// since returns when the hold began, and at which revision. The revision is 0 if there is no hold.
func (h Hold) since(ctx context.Context) (_ time.Time, revision int64, _ error) {
	response, err := h.KV.Get(ctx, h.Prefix+HoldKey)
	if err != nil || len(response.Kvs) == 0 {
		return time.Time{}, 0, err
	}
	began, _ := time.Parse(time.RFC3339, string(response.Kvs[0].Value)) // the revision is enough to enforce the hold
	return began, response.Kvs[0].ModRevision, nil
}

// Check returns a 503 error if a certificate's record is from before the hold, so that its machine keeps retrying.
func (h Hold) Check(ctx context.Context, record metav1.Object) error {
	began, revision, err := h.since(ctx)
	if err != nil {
		return apierrors.NewServiceUnavailable("reading the hold on self-renewal: " + err.Error())
	}
	// The revision does not depend on clocks, and the creation time survives a later update of the record.
	written, _ := strconv.ParseInt(record.GetResourceVersion(), 10, 64)
	if written >= revision && record.GetCreationTimestamp().After(began) {
		return nil
	}
	return apierrors.NewServiceUnavailable(fmt.Sprintf("self-renewal is on hold, because the server was restored "+
		"at %s and may have lost revocations; its administrator must %s", Timestamp(began), Remedy))
}

// Announce logs that self-renewal is on hold, if it is. It returns after the second in which the hold began, because
// creation times have whole seconds, and must tell new records from restored ones.
func (h Hold) Announce(ctx context.Context) {
	if began, revision, _ := h.since(ctx); revision != 0 {
		klog.FromContext(ctx).Error(nil,
			"WARNING: A restore may have undone revocations, so self-renewal is on hold; "+Remedy, "restoredAt", Timestamp(began))
		time.Sleep(min(time.Until(began.Add(time.Second)), time.Second))
	}
}

// WithEndpoint serves a DELETE of HoldPath, and passes other requests to next. It must run after authorization.
func (h Hold) WithEndpoint(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != HoldPath || r.Method != http.MethodDelete {
			next.ServeHTTP(w, r)
			return
		}
		switch response, err := h.KV.Delete(r.Context(), h.Prefix+HoldKey); {
		case err != nil:
			err = apierrors.NewServiceUnavailable("ending the hold on self-renewal: " + err.Error())
			responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{Version: "v1"}, w, r)
		case response.Deleted == 0:
			w.WriteHeader(http.StatusNoContent)
		default:
			klog.FromContext(r.Context()).Info("Ended the hold on self-renewal")
			w.WriteHeader(http.StatusOK)
		}
	})
}
