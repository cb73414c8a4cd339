// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

func TestCustomServer(t *testing.T) {
	t.Parallel()
	const name = "apps.example.com" // an out-of-tree group whose name resembles a renamed apps group
	list := []string{"list"}
	for _, test := range []struct {
		versions []resource.Version
		want     []string
	}{
		{[]resource.Version{{Name: "v2"}, {Name: "v1"}}, []string{
			"is registered for v1.apps.example.com",
			"there is no APIService v2.apps.example.com, so the version is not served",
			"fleet reads from its etcd",
			"may not update leases/pinnace-controllers",
		}},
		{[]resource.Version{{Name: "v2"}, {Name: "v1", Unserved: true}}, []string{
			"no request reaches fleet",
			"kubectl delete apiservice v1.apps.example.com",
		}},
	} {
		s := newFakeCluster([]any{availableAPIService(name), localAPIService("apps"), localAPIService("certificates.k8s.io")}, map[string]any{"/apis/" + name + "/v1/ships?limit=1": struct{}{}},
			service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(time.Hour))
		s.forbidden = "update leases"
		s.server = &doctor.Server{Name: "fleet", HasControllers: true, Groups: append(builtingroups.Standalone(), registry.Group{
			Name: name, Version: "v2", Versions: test.versions,
			Resources: []resource.Resource{{Plural: "ships", Verbs: list}, {Plural: "ports", Verbs: list}}})}
		report := s.report(t)
		for _, want := range test.want {
			if !strings.Contains(report, want) {
				t.Errorf("the report does not contain %q:\n%s", want, report)
			}
		}
		for _, unwanted := range []string{"Pinnace", "artifacts/", "certificates.example.com"} {
			if strings.Contains(report, unwanted) {
				t.Errorf("the report contains %q:\n%s", unwanted, report)
			}
		}
	}
}

func TestStandaloneServerWithoutCAs(t *testing.T) {
	t.Parallel()
	s := newFakeCluster(nil, map[string]any{"/version": map[string]any{"gitVersion": "v1.37.2+pinnace-v0.9.0.fleet-v1.0.0"}})
	s.server = &doctor.Server{Name: "fleet", Groups: []registry.Group{{Name: "fleet.example.com", Version: "v1"}}}
	if report := s.report(t); !strings.Contains(report, "this is a standalone fleet") || strings.Contains(report, "check failed") {
		t.Errorf("want only the note on standalone mode:\n%s", report)
	}
}
