// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	memoryLimitMiB = 256
	enableCBOR     = "--feature-gates=CBORServingAndStorage=true"
	// These are the tags of subject alternative names.
	dnsName = 2
	uriName = 6
)

// limitedServer fails the test at its next request if the kernel has killed it, and at the end if it has exceeded its limit.
type limitedServer struct{ config *rest.Config }

func startLimited(t *testing.T) limitedServer {
	t.Helper()
	return limitedServer{ts.StartWithMemoryLimit(t, memoryLimitMiB, t.TempDir(), enableCBOR).Config}
}

// send returns the status code and the start of the response. It stops the test at a code that is not listed.
func (s limitedServer) send(t *testing.T, request ts.Request, codes ...int) (int, string) {
	t.Helper()
	request.Config = s.config
	response := ts.Open(t, request)
	defer func() { _ = response.Body.Close() }()
	start, err := io.ReadAll(io.LimitReader(response.Body, 1000))
	require.NoError(t, err)
	_, err = io.Copy(io.Discard, response.Body)
	require.NoError(t, err)
	if !slices.Contains(codes, response.StatusCode) {
		t.Fatalf("%s %s: got %d, want %v: %q", request.Method, request.Path, response.StatusCode, codes, start)
	}
	return response.StatusCode, string(start)
}

func postTo(path string, body any) ts.Request {
	return ts.Request{Method: http.MethodPost, Path: path, Body: body}
}

// mostEntries returns the most entries that the server admits, to within 5%.
func (s limitedServer) mostEntries(t *testing.T, shape shape, contentType string) int {
	t.Helper()
	admits := func(entries int) bool {
		request := shape.request(t, contentType, entries)
		request.Path = shape.kind.missingPath()
		code, _ := s.send(t, request, http.StatusNotFound, http.StatusRequestEntityTooLarge, http.StatusInsufficientStorage)
		return code == http.StatusNotFound
	}
	entries := 2000
	if !admits(entries) {
		t.Fatalf("%d entries are refused", entries)
	}
	for _, percent := range []int{400, 200, 140, 118, 105} {
		for entries < 500_000 && admits(entries*percent/100) {
			entries = entries * percent / 100
		}
	}
	return entries
}

// sendDensest sends the largest body that the server admits, as a dry run.
func (s limitedServer) sendDensest(t *testing.T, shape shape, contentType string) {
	t.Helper()
	entries := s.mostEntries(t, shape, contentType)
	request := shape.request(t, contentType, entries)
	request.Path += "&dryRun=All"
	// The object exists already. A patch can exceed the limit on its time, and an apply must not have managedFields.
	codes := []int{http.StatusOK, http.StatusCreated, http.StatusConflict, http.StatusUnprocessableEntity, http.StatusInsufficientStorage}
	if request.Method == http.MethodPatch {
		codes = append(codes, http.StatusRequestEntityTooLarge, http.StatusBadRequest)
	}
	code, _ := s.send(t, request, codes...)
	t.Logf("%s as %s: %d entries get %d", shape.name, contentType, entries, code)
}

func (s limitedServer) createTargets(t *testing.T, shapes []shape) {
	t.Helper()
	for _, shape := range shapes {
		s.send(t, postTo(shape.kind.collection, shape.kind.object), http.StatusCreated, http.StatusConflict)
	}
}

// readInEveryFormat reads a collection with and without a limit, and its object.
func (s limitedServer) readInEveryFormat(t *testing.T, collection, object string) {
	t.Helper()
	const metadata = ";as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"
	for _, format := range []struct{ accept, query string }{
		{accept: ts.ContentJSON}, {accept: ts.ContentProtobuf}, {accept: contentCBOR}, {accept: ts.ContentYAML},
		{ts.ContentJSON, "pretty=true"}, {accept: ts.AcceptTable}, {ts.AcceptTable, "includeObject=Object"},
		{ts.ContentYAML + ";as=Table;v=v1;g=meta.k8s.io", "includeObject=Object"},
		{accept: ts.ContentJSON + metadata + "," + ts.ContentJSON},
	} {
		codes := []int{http.StatusOK}
		if format.query != "" || !slices.Contains([]string{ts.ContentJSON, ts.ContentProtobuf}, format.accept) {
			codes = append(codes, http.StatusInsufficientStorage)
		}
		paths := []string{collection, collection + "?limit=500", collection + "?fieldSelector=metadata.name%3D" + object}
		if !strings.Contains(format.accept, metadata) {
			paths = append(paths, collection+"/"+object)
		}
		for _, path := range paths {
			s.send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, format.query), Accept: format.accept}, codes...)
		}
	}
}

// storeDensest creates the largest object that the server stores.
func (s limitedServer) storeDensest(t *testing.T, shape shape) ts.Request {
	t.Helper()
	for entries := s.mostEntries(t, shape, ts.ContentJSON); entries > 500; entries = entries * 8 / 10 {
		request := shape.request(t, ts.ContentJSON, entries)
		// An object that is too large for etcd gets 500.
		if code, _ := s.send(t, request, http.StatusCreated, http.StatusRequestEntityTooLarge, http.StatusInternalServerError); code == http.StatusCreated {
			t.Logf("%s: %d entries are stored", shape.name, entries)
			return request
		}
	}
	t.Fatalf("%s: no object is stored", shape.name)
	return ts.Request{}
}

func TestTooManyItems(t *testing.T) {
	t.Parallel()
	s := startLimited(t)
	csr := ts.CSR(t, denseName)
	conditions := shape{kind: kind{ts.CSRsPath, csr}, field: "status", value: `{"conditions":[@]}`, entry: "{}"}
	s.send(t, postTo(ts.CSRsPath, csr), http.StatusCreated)
	want := func(request ts.Request, code int, text string) {
		t.Helper()
		if _, got := s.send(t, request, code); !strings.Contains(got, text) {
			t.Errorf("%s: got %s, want %q", request.ContentType, got, text)
		}
	}
	want(conditions.request(t, ts.ContentJSON, 500_000), http.StatusRequestEntityTooLarge, "at most 250000 items")
	want(conditions.request(t, ts.ContentJSON, 200_000), http.StatusRequestEntityTooLarge, "memory limit of")
	shapes := denseShapes(t)
	managed := shapes[slices.IndexFunc(shapes, func(s shape) bool { return s.name == "objects in a managed value" })]
	for _, contentType := range bodyTypes() {
		want(managed.request(t, contentType, 15_000), http.StatusRequestEntityTooLarge, "")
	}
	want(postTo(ts.CSRsPath, csrWithNames(t, 800_000, uriName, "")), http.StatusUnprocessableEntity, "spec.request: Invalid value")

	aliases := postTo(ts.CSRsPath, "a: &a "+strings.Repeat("x", 1<<20)+"\nb: ["+strings.Repeat("*a,", 500)+"]")
	aliases.ContentType = ts.ContentYAML
	want(aliases, http.StatusRequestEntityTooLarge, "the aliases expand to")

	// Each operation doubles a list, which then becomes the conditions.
	doubling := `[{"op":"add","path":"/x","value":[` + strings.Repeat("{},", 30_000/3) + `{}]}` + strings.Repeat(`,{"op":"copy","from":"/x","path":"/x/-"}`, 6) + `]`
	want(ts.Patch(ts.JSONPatch, conditions.kind.objectPath(), doubling), http.StatusUnprocessableEntity, "")
	want(ts.Patch(ts.JSONPatch, conditions.kind.objectPath(), `[{"op":"add","path":"/metadata/labels","value":{}},
		{"op":"copy","from":"/metadata/name","path":"/metadata/labels/copied"}]`), http.StatusOK, `"copied":"dense"`)
}

// TestSomeDenseBodies is the short form of TestDenseBodies and TestDenseLists.
func TestSomeDenseBodies(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, shapes, types := startLimited(t), denseShapes(t), bodyTypes()
	s.createTargets(t, shapes)
	named := func(name string) shape {
		return shapes[slices.IndexFunc(shapes, func(s shape) bool { return s.name == name })]
	}
	s.sendDensest(t, named("empty containers"), ts.ContentJSON)
	s.sendDensest(t, named("empty subjects"), ts.ContentProtobuf)
	random := rand.New(rand.NewPCG(1, 2))
	for range 2 {
		s.sendDensest(t, shapes[random.IntN(len(shapes))], types[random.IntN(len(types))])
	}
	arguments := named("arguments")
	for i := range 12 {
		request := arguments.request(t, ts.ContentJSON, 20_000)
		request.Body = strings.Replace(string(request.Body.([]byte)), denseName, fmt.Sprint("d", i), 1)
		s.send(t, request, http.StatusCreated)
	}
	for accept, code := range map[string]int{ts.ContentYAML: http.StatusInsufficientStorage, ts.ContentJSON: http.StatusOK, ts.AcceptTable: http.StatusOK} {
		s.send(t, ts.Request{Method: http.MethodGet, Path: arguments.kind.collection, Accept: accept}, code)
	}
}

func TestDenseBodies(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for _, dense := range denseShapes(t) {
		t.Run(dense.name, func(t *testing.T) {
			s := startLimited(t)
			s.createTargets(t, []shape{dense})
			for _, contentType := range bodyTypes() {
				s.sendDensest(t, dense, contentType)
			}
		})
	}
}

// TestDenseBodiesInFullMemory also sends several bodies at once.
func TestDenseBodiesInFullMemory(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	s, shapes := startLimited(t), denseShapes(t)
	s.createTargets(t, shapes)
	secret := map[string]any{"metadata": map[string]any{"generateName": "fill-"}, "data": map[string][]byte{"a": make([]byte, 1_000_000)}}
	for range 200 {
		if code, _ := s.send(t, postTo("/api/v1/namespaces/default/secrets", secret), http.StatusCreated, http.StatusInsufficientStorage); code != http.StatusCreated {
			break
		}
	}
	for _, shape := range shapes {
		t.Run(shape.name, func(t *testing.T) { s.sendDensest(t, shape, ts.MergePatch) })
	}
	var senders sync.WaitGroup
	for i := range 40 {
		request := shapes[0].request(t, ts.ContentJSON, 2500)
		if i%2 == 0 {
			request = postTo(ts.CSRsPath+"?dryRun=All", csrWithNames(t, 49_000, uriName, ""))
		}
		senders.Go(func() {
			t.Run("at once", func(t *testing.T) {
				s.send(t, request, http.StatusCreated, http.StatusUnprocessableEntity, http.StatusTooManyRequests, http.StatusInsufficientStorage)
			})
		})
	}
	senders.Wait()
}

func TestDenseLists(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for _, shape := range slices.DeleteFunc(denseShapes(t), func(s shape) bool { return !s.valid }) {
		t.Run(shape.name, func(t *testing.T) {
			s := startLimited(t)
			request := s.storeDensest(t, shape)
			body := string(request.Body.([]byte))
			for i := range 3 {
				request.Body = strings.Replace(body, denseName, fmt.Sprint("d", i), 1)
				s.send(t, request, http.StatusCreated, http.StatusInsufficientStorage)
			}
			s.readInEveryFormat(t, shape.kind.collection, denseName)
			s.send(t, ts.Patch(ts.StrategicPatch, shape.kind.objectPath(), `{"metadata":{"labels":{"a":"b"}}}`), http.StatusOK, http.StatusInsufficientStorage)
			s.send(t, ts.Request{Method: http.MethodDelete, Path: shape.kind.objectPath()}, http.StatusOK)
		})
	}
}

// A cell that had every name would be far larger than the metadata.
func TestTableOfLargeCSRs(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	s, csr := startLimited(t), csrWithNames(t, 25_000, dnsName, "host-12345.example.com")
	stored := 0
	for range 70 {
		if code, _ := s.send(t, postTo(ts.CSRsPath, csr), http.StatusCreated, http.StatusInsufficientStorage); code == http.StatusCreated {
			stored++
		}
	}
	var rows int
	for next, more := "", true; more; more = next != "" {
		page := ts.MustSend(t, ts.Request{Config: s.config, Method: http.MethodGet, Path: ts.CSRsPath + "?limit=500&continue=" + url.QueryEscape(next), Accept: ts.AcceptTable})
		rows += len(page.Field("rows").([]any))
		next = page.Text("metadata.continue")
	}
	if rows != stored || stored < 50 {
		t.Errorf("got %d rows for %d CSRs, want at least 50 of each", rows, stored)
	}
	s.send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath, Accept: ts.AcceptTable}, http.StatusOK)
}

// A server without a limit stands in for an earlier release. Its patches store an object that no body could have.
func TestDenseObjectFromBeforeTheLimit(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	dir, path := t.TempDir(), ts.DaemonSetPath("default", denseName)
	before := ts.StartProcess(t, dir)
	s := limitedServer{before.Config}
	s.send(t, postTo(ts.DaemonSetsPath("default"), ts.DaemonSet(t, denseName, ts.Metadata("finalizers: [example.com/a]"))), http.StatusCreated)
	addList := func(field string) ts.Request {
		return ts.Patch(ts.JSONPatch, path, `[{"op":"add","path":"/spec/template/spec/containers/0/`+field+`","value":[`+strings.Repeat(`"",`, 150_000)+`""]}]`)
	}
	s.send(t, addList("args"), http.StatusOK)
	s.send(t, addList("command"), http.StatusOK)
	require.NoError(t, before.Stop(t, syscall.SIGTERM))

	s = limitedServer{ts.StartWithMemoryLimit(t, memoryLimitMiB, dir, enableCBOR).Config}
	s.readInEveryFormat(t, ts.DaemonSetsPath("default"), denseName)
	s.send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"a":"b"}}}`), http.StatusRequestEntityTooLarge, http.StatusInsufficientStorage)
	s.send(t, ts.Request{Method: http.MethodDelete, Path: path}, http.StatusOK)
	s.send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":null}}`), http.StatusOK)
	s.send(t, ts.Get(path), http.StatusNotFound)
}
