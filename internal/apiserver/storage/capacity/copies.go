// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"bytes"
	"fmt"
	"mime"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// serveCopies serves a JSON patch that can copy values. k8s.io/apiserver gives no cause if it cannot apply a patch, so this adds
// the limit. Applying the patch here would find the cause, but reveal the size of the fields that a view hides.
func (g *Guard) serveCopies(w http.ResponseWriter, r *http.Request, next http.Handler, s runtime.NegotiatedSerializer) {
	held := &invalidResponse{ResponseWriter: w}
	next.ServeHTTP(held, r)
	if held.body == nil {
		return
	}
	var status metav1.Status
	mediaType, _, _ := mime.ParseMediaType(w.Header().Get("Content-Type"))
	info, known := runtime.SerializerInfoForMediaType(s.SupportedMediaTypes(), mediaType)
	if !known || runtime.DecodeInto(info.Serializer, held.body.Bytes(), &status) != nil || status.Details == nil || status.Details.Name != "" {
		w.WriteHeader(http.StatusUnprocessableEntity)
		_, _ = held.body.WriteTo(w) // fails only if the client has left
		return
	}
	status.Message += fmt.Sprintf(": an operation of the JSON patch has failed, or it copies more than the %d KiB that %s allows. "+
		"Send a large value with \"add\" instead", g.maxCopyBytes>>10, memory.DescribeLimit())
	status.Details = nil // kubectl would print them instead of the message
	refuse(w, r, &apierrors.StatusError{ErrStatus: status}, s)
}

// invalidResponse holds back a response with the code 422.
type invalidResponse struct {
	http.ResponseWriter
	body *bytes.Buffer
}

func (w *invalidResponse) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *invalidResponse) WriteHeader(code int) {
	if code == http.StatusUnprocessableEntity {
		w.body = &bytes.Buffer{}
		return
	}
	w.ResponseWriter.WriteHeader(code)
}

func (w *invalidResponse) Write(data []byte) (int, error) {
	if w.body != nil {
		return w.body.Write(data)
	}
	return w.ResponseWriter.Write(data)
}
