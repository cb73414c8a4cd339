// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

type tailOptions struct {
	metav1.TypeMeta `json:",inline"`

	Follow bool                  `json:"follow"`
	Lines  *int32                `json:"lines"`
	Rate   float64               `json:"rate"`
	Ports  []uint16              `json:"ports"`
	Since  *metav1.Duration      `json:"since"`
	Format string                `json:"format"`
	Size   *apiresource.Quantity `json:"size"`
}

func (o *tailOptions) DeepCopyObject() runtime.Object { return new(*o) }

func TestStreamOptions(t *testing.T) {
	gv, types := schema.GroupVersion{Group: "example.com", Version: "v1"}, runtime.NewScheme()
	types.AddKnownTypes(gv, &tailOptions{})
	types.AddTypeDefaultingFunc(&tailOptions{}, func(obj any) { obj.(*tailOptions).Format += "." })
	codec := optionsCodec{scheme: types, kinds: map[reflect.Type]string{reflect.TypeFor[*tailOptions](): "tailOptions"}}
	decode := func(query string) (got tailOptions, _ error) {
		values, err := url.ParseQuery(query)
		require.NoError(t, err)
		err = codec.DecodeParameters(values, gv, &got)
		return got, err
	}
	for query, want := range map[string]tailOptions{
		"":                            {Format: "."},
		"follow&format=x&kind=y":      {Follow: true, Format: "x."},
		"follow=false&lines=0":        {Lines: new(int32(0)), Format: "."},
		"size=1Gi":                    {Size: new(apiresource.MustParse("1Gi")), Format: "."},
		"ports=1&ports=2&rate=0.5":    {Ports: []uint16{1, 2}, Rate: 0.5, Format: "."},
		"since=1m&unknown=1&lines=-1": {Since: &metav1.Duration{Duration: time.Minute}, Lines: new(int32(-1)), Format: "."},
	} {
		if got, err := decode(query); err != nil || !cmp.Equal(want, got) {
			t.Errorf("%q: got error %v, -want +got:\n%s", query, err, cmp.Diff(want, got))
		}
	}
	for _, query := range []string{"follow=maybe", "lines=", "lines=2147483648", "lines=1&lines=2", "ports=-1", "rate=NaN", "since=soon", "size=1e-20000"} {
		name, _, _ := strings.Cut(query, "=")
		if _, err := decode(query); err == nil || !strings.Contains(err.Error(), "parameter "+name) {
			t.Errorf("%q: got %v, want an error about %s", query, err, name)
		}
	}
}

func TestLongRunning(t *testing.T) {
	subresources := []resource.Subresource{{Name: "console", Options: "ConsoleOptions"}, {Name: "restart", Request: "Restart", Response: "Restart"}}
	check := LongRunning(scheme.Native([]resource.Group{{Name: "example.com", Resources: []resource.Resource{{Plural: "robots", Subresources: subresources}}}}))
	for text, want := range map[string]bool{
		"get example.com robots console": true, "get other.com pods log": true, "watch example.com robots ": true,
		"get example.com robots restart": false, "get example.com mice console": false, "create example.com robots console": false,
	} {
		parts := strings.Split(text, " ")
		info := &request.RequestInfo{IsResourceRequest: true, Verb: parts[0], APIGroup: parts[1], Resource: parts[2], Subresource: parts[3]}
		if got := check(&http.Request{}, info); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}
