// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// write is a request that admission sees, although no client has sent it. It is a creation if old is nil.
type write struct {
	by                          user.Info
	kind                        schema.GroupVersionKind
	resource, subresource, name string
	object, old                 runtime.Object
}

func (c *Config) pkiKind(kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: c.Group, Version: pkiv1alpha1.GroupVersion.Version, Kind: kind}
}

func (a *attempt) csrWrite(by user.Info, subresource string, csr *certificatesv1.CertificateSigningRequest, old runtime.Object) write {
	kind := schema.GroupVersionKind{Group: a.CSRGroup, Version: certificatesv1.SchemeGroupVersion.Version, Kind: "CertificateSigningRequest"}
	return write{by: by, kind: kind, resource: csrResource, subresource: subresource, name: csr.Name, object: csr, old: old}
}

func (w write) attributes(ctx context.Context, isDryRun bool) admission.Attributes {
	var dryRun []string
	if isDryRun {
		dryRun = []string{metav1.DryRunAll}
	}
	const metaVersion = "meta.k8s.io/v1"
	operation := admission.Create
	var options runtime.Object = &metav1.CreateOptions{APIVersion: metaVersion, Kind: "CreateOptions", DryRun: dryRun}
	if w.old != nil {
		operation, options = admission.Update, &metav1.UpdateOptions{APIVersion: metaVersion, Kind: "UpdateOptions", DryRun: dryRun}
	}
	return auditedAttributes{ctx: ctx, Attributes: admission.NewAttributesRecord(w.object, w.old, w.kind, "", w.name,
		w.kind.GroupVersion().WithResource(w.resource), w.subresource, operation, options, isDryRun, w.by)}
}

// auditedAttributes copies the annotations of admission plugins to the audit event. All the writes of a request share
// that event, which keeps only the first value of a key. So a later, different value gets the resource as a suffix.
type auditedAttributes struct {
	admission.Attributes
	ctx context.Context
}

func (a auditedAttributes) AddAnnotation(key, value string) error {
	return a.AddAnnotationWithLevel(key, value, auditinternal.LevelMetadata)
}

func (a auditedAttributes) AddAnnotationWithLevel(key, value string, level auditinternal.Level) error {
	err := a.Attributes.AddAnnotationWithLevel(key, value, level)
	if event := audit.AuditContextFrom(a.ctx); err == nil && event != nil && !event.GetEventLevel().Less(level) {
		if first, taken := event.GetEventAnnotation(key); taken && first != value {
			key = strings.TrimSuffix(key+"."+a.GetResource().Resource+"."+a.GetSubresource(), ".")
		}
		audit.AddAuditAnnotation(a.ctx, key, value)
	}
	return err
}
