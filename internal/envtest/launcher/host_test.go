// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCheckFrontProxy(t *testing.T) {
	t.Parallel()
	published := func(data map[string]string) *corev1.ConfigMap {
		return &corev1.ConfigMap{Namespace: "kube-system", Name: "extension-apiserver-authentication", Data: data}
	}
	for name, test := range map[string]struct {
		found []runtime.Object
		want  string
	}{
		"a front proxy": {[]runtime.Object{published(map[string]string{"requestheader-client-ca-file": "x"})}, ""},
		"none": {[]runtime.Object{published(map[string]string{"client-ca-file": "x"})},
			"kube-apiserver has no front-proxy CA (--requestheader-client-ca-file); start it with the flags that FrontProxy returns"},
		"no ConfigMap": {nil, "reading ConfigMap kube-system/extension-apiserver-authentication: context deadline exceeded"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
			defer cancel()
			if test.found == nil {
				ctx, cancel = context.WithTimeout(ctx, 100*time.Millisecond)
				defer cancel()
			}
			err := (&Host{client: fake.NewClientset(test.found...)}).checkFrontProxy(ctx)
			if got := fmt.Sprint(err); got != test.want && (err != nil || test.want != "") {
				t.Errorf("error is %v, want %s", err, test.want)
			}
		})
	}
}
