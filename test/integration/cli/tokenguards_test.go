// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestTokenCreateFailsIfAWebhookRefuses(t *testing.T) {
	t.Parallel()
	hooks := startWebhooks(t, func(_ string, request *admissionv1.AdmissionRequest) *metav1.Status {
		var code int32
		if _, err := fmt.Sscanf(request.Name, "code%d", &code); err != nil {
			return nil
		}
		return &metav1.Status{Code: code, Message: "no self-approval"}
	})
	s := adminOf(t, t.TempDir())
	ts.StartProcess(t, s.dir, withCustomResources)
	hooks.register(s, "validating", "approval", "/approval", "Fail", `"secrets", "certificatesigningrequests/approval"`)
	hooks.await(s, "/approval", s.newObject("secrets"))
	for _, code := range []int{400, 403, 404, 503} {
		s.fails(fmt.Sprintf("token create --login=code%d --group=ops", code), "no self-approval.*no token was created")
	}
	hooks.Close()
	s.fails("token create --login=ada", "failed calling webhook.*no token was created")
	s.ok("token list", "No tokens found")
}
