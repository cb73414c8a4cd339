// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// requestTimeout limits how long a client waits for a response. A timeout is an unknown outcome, not a violation.
const requestTimeout = 30 * time.Second

type client struct {
	*Traffic
	id, endpoint int
	rest         rest.Interface
	random       *rand.Rand
	names        int
}

func newRESTClient(config *rest.Config) (rest.Interface, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.NegotiatedSerializer = -1, scheme.Codecs.WithoutConversion()
	return rest.UnversionedRESTClientFor(config)
}

func (c *client) uniqueName() string {
	c.names++
	return fmt.Sprintf("c%d-%d", c.id, c.names)
}

func (c *client) path(resource history.Resource) string {
	suffix := strings.TrimSuffix("."+c.config.GroupSuffix, ".")
	switch resource {
	case history.DaemonSets:
		return "/apis/apps" + suffix + "/v1/namespaces/default/daemonsets"
	case history.CSRs:
		if suffix == "" {
			suffix = ".k8s.io"
		}
		return "/apis/certificates" + suffix + "/v1/certificatesigningrequests"
	default:
		return "/api/v1/" + string(resource)
	}
}

// send sends a request exactly once: a retry could apply a write twice.
func send(ctx context.Context, request *rest.Request) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	result := request.MaxRetries(0).Do(ctx)
	body, _ := result.Raw()
	if err := result.Error(); err != nil {
		return nil, err
	}
	// If Pinnace dies while sending a response, the aggregation proxy can pass on the truncated body without an error.
	if !json.Valid(body) {
		return nil, fmt.Errorf("truncated response: %.100q", body)
	}
	return body, nil
}

func (c *client) do(ctx context.Context, resource history.Resource, request *rest.Request) (history.Object, error) {
	body, err := send(ctx, request)
	if err != nil {
		return history.Object{}, err
	}
	object := c.decode(resource, body)
	c.record(func(h *history.History) {
		h.Responses = append(h.Responses, object)
		c.revision = max(c.revision, object.Revision)
	})
	return object, nil
}

// outcomeOf classifies the result of a request for the named object. A 404 counts as NotFound only if it refers to that object.
func outcomeOf(name string, err error) history.Outcome {
	if err == nil {
		return history.OK
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	switch {
	case !ok || status.ErrStatus.Details == nil || status.ErrStatus.Details.Name != name:
		return history.Unknown
	case apierrors.IsNotFound(err):
		return history.NotFound
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return history.Conflict
	default:
		return history.Unknown
	}
}

// decode parses an API object into a history.Object. Its digest omits the kind, because items in a list have no kind.
func (c *client) decode(resource history.Resource, data []byte) history.Object {
	var raw struct{ Metadata, Spec, Status, Data json.RawMessage }
	var metadata metav1.ObjectMeta
	c.must(json.Unmarshal(data, &raw))
	c.must(json.Unmarshal(raw.Metadata, &metadata))
	object := history.Object{
		Resource: resource, Name: metadata.Name, UID: metadata.UID, Revision: c.parseRevision(metadata.ResourceVersion),
		Digest: digest(slices.Concat(raw.Metadata, raw.Spec, raw.Status, raw.Data)),
	}
	switch resource {
	case history.DaemonSets:
		var spec appsv1.DaemonSetSpec
		c.must(json.Unmarshal(raw.Spec, &spec))
		for _, container := range spec.Template.Spec.Containers {
			object.Value = strings.Join(container.Args, " ")
		}
	case history.CSRs:
		var status certificatesv1.CertificateSigningRequestStatus
		c.must(json.Unmarshal(raw.Status, &status))
		object.Certificate = digest(status.Certificate)
		for _, condition := range status.Conditions {
			object.Approved = object.Approved || condition.Type == certificatesv1.CertificateApproved
		}
	}
	return object
}

func (c *client) parseRevision(resourceVersion string) int64 {
	revision, err := strconv.ParseInt(resourceVersion, 10, 64)
	c.must(err)
	return revision
}

func digest(data []byte) string {
	if len(data) == 0 {
		return ""
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:8])
}

// pause waits for a random time with the given mean, or until ctx is done.
func (c *client) pause(ctx context.Context, mean time.Duration) {
	if c.bursts.Load() > 0 {
		mean /= 20
	}
	select {
	case <-ctx.Done():
	case <-time.After(time.Duration(c.random.Int64N(int64(2 * mean)))):
	}
}

// cycle returns a function that repeats the values in order, so that even a short run uses all of them.
func cycle[T any](values ...T) func() T {
	next := -1
	return func() T {
		next++
		return values[next%len(values)]
	}
}
