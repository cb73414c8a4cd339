// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// Getter sends GET requests to kube-apiserver. Get returns an error only if there was no response.
type Getter interface {
	Get(ctx context.Context, path string) (*Response, error)
}

// Response is an HTTP response with any status code.
type Response struct {
	Code int
	Body []byte
	// Date is the Date header, which has a resolution of one second. It is zero if the header is missing.
	Date time.Time
	// Asked and Answered are the local times at which the request was sent and the response arrived.
	Asked, Answered time.Time
}

// err converts a response other than 200 to a StatusError, as the typed clients do.
func (r *Response) err() error {
	if r.Code == http.StatusOK {
		return nil
	}
	var status metav1.Status
	if err := json.Unmarshal(r.Body, &status); err != nil || status.Kind != "Status" {
		text := strings.TrimSpace(string(r.Body))
		status = metav1.Status{Code: int32(r.Code), Message: fmt.Sprintf("%d %s: %.200s", r.Code, http.StatusText(r.Code), text)}
	}
	return &apierrors.StatusError{ErrStatus: status}
}

// NewClients returns clients for a configuration. They have no client-side rate limit.
func NewClients(config *rest.Config) (Clients, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return Clients{}, err
	}
	typed, err := kubernetes.NewForConfigAndClient(config, client)
	if err != nil {
		return Clients{}, err
	}
	address, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return Clients{}, err
	}
	return Clients{Kube: typed, Paths: httpGetter{client: client, address: strings.TrimSuffix(address.String(), "/")}}, nil
}

type httpGetter struct {
	client  *http.Client
	address string
}

// Get implements Getter.
func (g httpGetter) Get(ctx context.Context, path string) (*Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, g.address+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", "application/json")
	result := &Response{Asked: time.Now()}
	response, err := g.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	result.Answered, result.Code = time.Now(), response.StatusCode
	// An invalid Date header is treated as missing.
	result.Date, _ = http.ParseTime(response.Header.Get("Date"))
	result.Body, err = io.ReadAll(response.Body)
	return result, err
}
