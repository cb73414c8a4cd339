// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// applyWideCRD returns the request for a CRD without descriptions, which takes about 45 bytes for each field.
func applyWideCRD(fields int) ts.Request {
	properties := make([]string, fields)
	for i := range properties {
		properties[i] = fmt.Sprintf(`"field%d":{"type":"string","maxLength":64}`, i)
	}
	return ts.Patch(ts.ApplyPatch, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/wides.example.com?fieldManager=test", `{
		"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"wides.example.com"},
		"spec":{"group":"example.com","scope":"Cluster","names":{"plural":"wides","kind":"Wide"},"versions":[{"name":"v1","served":true,"storage":true,
		"schema":{"openAPIV3Schema":{"type":"object","properties":{`+strings.Join(properties, ",")+`}}}}]}}`)
}

func TestLargestCRDCanBeAppliedAgain(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s := limitedServer{ts.StartWithMemoryLimit(t, memoryLimitMiB, t.TempDir(), enableCustomResources).Config}
	for fields := 12_000; fields > 3000; fields = fields * 9 / 10 {
		if code, _ := s.send(t, applyWideCRD(fields), http.StatusCreated, http.StatusRequestEntityTooLarge); code == http.StatusCreated {
			t.Logf("%d fields are stored", fields)
			s.send(t, applyWideCRD(fields), http.StatusOK)
			s.send(t, applyWideCRD(fields-1), http.StatusOK)
			return
		}
	}
	t.Error("no CRD is stored")
}

func TestRefusalsNameTheMemoryLimit(t *testing.T) {
	t.Parallel()
	const configMaps = "/api/v1/namespaces/default/configmaps"
	s := startLimited(t)
	want := func(request ts.Request, code int, text string) {
		t.Helper()
		if _, got := s.send(t, request, code); !strings.Contains(got, text) {
			t.Errorf("%s %s: got %s, want %q", request.Method, request.Path, got, text)
		}
	}
	asYAML := func(body string) ts.Request {
		request := postTo(configMaps, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: table}\ndata:\n  csv: |\n"+body)
		request.ContentType = ts.ContentYAML
		return request
	}
	const row = "    1,2,3,4,5,6,7,8,9\n"
	want(asYAML(strings.Repeat(row, 44_000)), http.StatusRequestEntityTooLarge, "even in text, and this one has 352007. Send JSON instead")
	want(asYAML("    ls * && b\n\tc: d\n"), http.StatusBadRequest, "the object provided is unrecognized (must be of type ConfigMap): yaml: line 7")
	want(asYAML(strings.Repeat(row, 2500)), http.StatusCreated, "")

	const duplicate = `[{"op":"copy","from":"/data/csv","path":"/data/copy"}]`
	for _, query := range []string{"", "?dryRun=All"} {
		want(ts.Patch(ts.JSONPatch, configMaps+"/table"+query, duplicate), http.StatusUnprocessableEntity, "copies more than the 27 KiB that the server's memory limit")
	}
	invalid := `[{"op":"copy","from":"/metadata/name","path":"/data/a b"}]`
	if _, got := s.send(t, ts.Patch(ts.JSONPatch, configMaps+"/table", invalid), http.StatusUnprocessableEntity); !strings.Contains(got, "data[a b]") || strings.Contains(got, "KiB") {
		t.Errorf("got %s, want only the validation error", got)
	}
}
