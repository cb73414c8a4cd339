// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"errors"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// refusal is a 403 whose cause tells the client whether a CSR could succeed.
type refusal struct {
	cause   metav1.CauseType
	message string
}

func (r *refusal) Error() string { return r.message }

// statusError turns the error of a step into a response. Whatever is neither a refusal nor an API error is temporary.
func statusError(ctx context.Context, name string, err error) error {
	var causes []metav1.StatusCause
	if r, ok := errors.AsType[*refusal](err); ok {
		causes = []metav1.StatusCause{{Type: r.cause, Message: r.message}}
	} else if r, ok := errors.AsType[*signing.Refusal](err); ok {
		causes = []metav1.StatusCause{{Type: pkiv1alpha1.CauseRefusedBySigner, Message: r.Message}, {Type: metav1.CauseType(r.Reason), Message: r.Message}}
	} else if status, ok := err.(apierrors.APIStatus); ok { // do not unwrap: a wrapped error may be about another object
		return &apierrors.StatusError{ErrStatus: status.Status()}
	} else if status, ok := errors.AsType[*apierrors.StatusError](err); ok &&
		(status.Status().Code == http.StatusInsufficientStorage || status.Status().Code == http.StatusTooManyRequests) {
		return status // the database is full, or the server is overloaded
	} else {
		return apierrors.NewServiceUnavailable("no certificate was issued: " + err.Error())
	}
	resource := schema.GroupResource{Resource: issuanceResource}
	if info, ok := request.RequestInfoFrom(ctx); ok {
		resource.Group = info.APIGroup
	}
	forbidden := apierrors.NewForbidden(resource, name, err)
	forbidden.ErrStatus.Details.Causes = causes
	return forbidden
}
