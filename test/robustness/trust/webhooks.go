// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
)

// webhook is an object that makes the server call a webhook.
type webhook struct {
	// collection is the URL path of the object's resource.
	collection, name, manifest string
	// Creating an object in the collection trigger, with the JSON fields in triggerFields, calls the webhook.
	trigger, triggerFields string
}

// webhookServer admits every request, and fails every conversion.
type webhookServer struct {
	*httptest.Server
	// calls is a set of "/<webhook name>/<object name>".
	calls sync.Map
}

func (s *webhookServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var review struct {
		metav1.TypeMeta
		Request struct {
			admissionv1.AdmissionRequest
			Objects []metav1.PartialObjectMetadata // of a ConversionReview
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.calls.Store(path.Join(r.URL.Path, review.Request.Name), nil)
	for _, object := range review.Request.Objects {
		s.calls.Store(path.Join(r.URL.Path, object.Name), nil)
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"apiVersion": %q, "kind": %q, "response": {"uid": %q, "allowed": true}}`,
		review.APIVersion, review.Kind, review.Request.UID)
}

func (s *webhookServer) clientConfig(name string) string {
	root := pem.EncodeToMemory(&pem.Block{Type: cert.CertificateBlockType, Bytes: s.Certificate().Raw})
	return fmt.Sprintf(`{"url": "%s/%s", "caBundle": %q}`, s.URL, name, base64.StdEncoding.EncodeToString(root))
}

// admission returns a webhook that sees new Secrets. kind is "mutating" or "validating".
func (s *webhookServer) admission(kind, name string) webhook {
	return webhook{
		collection: "/apis/admissionregistration.k8s.io/v1/" + kind + "webhookconfigurations", name: name,
		manifest: fmt.Sprintf(`{"metadata": {"name": %q}, "webhooks": [{
			"name": "secrets.example.test", "clientConfig": %s,
			"admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Ignore",
			"rules": [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["secrets"]}]
		}]}`,
			name, s.clientConfig(name)),
		trigger: "/api/v1/namespaces/default/secrets", triggerFields: `"apiVersion": "v1", "kind": "Secret"`,
	}
}

// conversion returns a CRD whose webhook sees new objects of version v1.
func (s *webhookServer) conversion(group string) webhook {
	const served = `"served": true, "schema": {"openAPIV3Schema": {"type": "object"}}`
	name := "widgets." + group
	return webhook{
		collection: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", name: name,
		manifest: fmt.Sprintf(`{"metadata": {"name": %q}, "spec": {"group": %q, "scope": "Cluster",
			"names": {"kind": "Widget", "plural": "widgets"},
			"versions": [{"name": "v1", %[3]s}, {"name": "v2", "storage": true, %[3]s}],
			"conversion": {"strategy": "Webhook",
				"webhook": {"conversionReviewVersions": ["v1"], "clientConfig": %s}}}}`,
			name, group, served, s.clientConfig(name)),
		trigger: "/apis/" + group + "/v1/widgets", triggerFields: `"apiVersion": "` + group + `/v1", "kind": "Widget"`,
	}
}

// calls reports whether a replica shows a new object to a webhook.
func (r *run) calls(p *replica, s *webhookServer, w webhook) bool {
	name := r.newName("object")
	object := fmt.Sprintf(`{%s, "metadata": {"name": %q}}`, w.triggerFields, name)
	// Whether the request succeeds depends on the webhook's failure policy.
	_, _ = p.observer.do(http.MethodPost, w.trigger, object)
	_, called := s.calls.Load(path.Join("/", w.name, name))
	return called
}

func (r *run) awaitCalls(s *webhookServer, webhooks ...webhook) error {
	return r.retry(func() error {
		for _, p := range r.replicas {
			if i := slices.IndexFunc(webhooks, func(w webhook) bool { return !r.calls(p, s, w) }); i >= 0 {
				return fmt.Errorf("%s does not call the webhook %s", p.name, webhooks[i].name)
			}
		}
		return nil
	})
}

func (r *run) checkNoCalls(s *webhookServer, webhooks ...webhook) error {
	var errs []error
	for _, p := range r.replicas {
		for _, w := range filter(webhooks, func(w webhook) bool { return r.calls(p, s, w) }) {
			errs = append(errs, fmt.Errorf("%s calls the unconfirmed webhook %s", p.name, w.name))
		}
	}
	return errors.Join(errs...)
}

// stealAdminKey lets the thief register every kind of webhook with the administrator's key, and enroll a login. After
// "ca replace --all", only the webhook that the administrator confirms may be called.
func stealAdminKey(r *run) error {
	s := &webhookServer{}
	s.Server = httptest.NewTLSServer(s)
	defer s.Close()
	own := s.admission("validating", r.newName("policy"))
	planted := []webhook{
		s.admission("mutating", r.newName("planted")), s.admission("validating", r.newName("planted")),
		s.conversion(r.newName("planted") + ".example.test"),
	}
	all, p := append([]webhook{own}, planted...), r.anyReplica()
	admin := r.newClient(p, &r.addAdmin(p).Certificate)
	defer admin.transport.CloseIdleConnections()
	for _, w := range all {
		defer func() { r.check(r.delete(p, w.collection+"/"+w.name)) }()
		if err := r.post(admin, w.collection, w.manifest); err != nil {
			return err
		}
	}
	_, t, err := r.stealLogin()
	if err := errors.Join(err, r.awaitCalls(s, all...)); err != nil {
		return err
	}

	output, err := r.replace("--all", allCAs()...)
	if err != nil {
		return err
	}
	errs := []error{r.checkNoCalls(s, all...)}
	for _, w := range filter(all, func(w webhook) bool { return !strings.Contains(output, w.name) }) {
		errs = append(errs, fmt.Errorf(`"ca replace --all" does not list the webhook %s`, w.name))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return errors.Join(
		t.checkLockedOut(),
		r.must(r.anyReplica(), "webhook", "confirm", "validatingwebhookconfiguration/"+own.name),
		r.awaitCalls(s, own),
		r.checkNoCalls(s, planted...),
	)
}
