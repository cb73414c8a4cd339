// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"errors"
	"os"
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestListErrorsAreCounted(t *testing.T) {
	host, signer := fake.NewClientset(), &signing.PodSigner{}
	host.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, errors.New("forbidden") })
	attempts().Reset()
	go newInformer(host, []string{signer.Name()}).RunWithContext(t.Context())
	require.Until(t, "the error to be counted", func() bool {
		count, err := testutil.GetCounterMetricValue(attempts().WithLabelValues(signer.Name(), resultError))
		require.NoError(t, err)
		return count > 0
	})
}

func TestAlertSelectsAnExportedSeries(t *testing.T) {
	rules, err := os.ReadFile("../../../artifacts/charts/pinnace/monitoring/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	selector := regexp.MustCompile(`alert: PinnacePodCertificatesFail\n.*\((\w+)\{.*result="(\w+)"`).FindStringSubmatch(string(rules))
	if selector == nil {
		t.Fatal("rules.yaml has no alert for pod certificates")
	}
	initMetrics("example.com/alert")
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			if family.GetName() == selector[1] && testutil.LabelsMatch(metric, map[string]string{"signer": "example.com/alert", "result": selector[2]}) {
				return
			}
		}
	}
	t.Errorf("%s with result %q is not exported", selector[1], selector[2])
}
