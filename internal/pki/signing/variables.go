// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"encoding/hex"
	"maps"
	"slices"

	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// variableTypes returns the types of the CEL variables, so that a misspelled field is detected when an expression is compiled.
func variableTypes() (csr, spec, request *apiservercel.DeclType) {
	text, number, texts := apiservercel.StringType, apiservercel.IntType, apiservercel.NewListType(apiservercel.StringType, -1)
	textsByName := apiservercel.NewMapType(text, texts, -1)
	subject := object("pinnace.Subject", map[string]*apiservercel.DeclType{
		"commonName": text, "serialNumber": text, "organizations": texts, "organizationalUnits": texts, "countries": texts,
		"provinces": texts, "localities": texts, "streetAddresses": texts, "postalCodes": texts, "attributes": textsByName, "dn": text,
	})
	csr = object("pinnace.Request", map[string]*apiservercel.DeclType{
		"subject": subject, "dnsNames": texts, "ipAddresses": texts, "uris": texts, "emailAddresses": texts, "extensions": texts,
		"key":  object("pinnace.Key", map[string]*apiservercel.DeclType{"algorithm": text, "size": number}),
		"isCA": apiservercel.BoolType, "usages": texts, "extraSANs": textsByName, "extensionValues": apiservercel.NewMapType(text, text, -1),
	})
	spec = object("pinnace.Spec", map[string]*apiservercel.DeclType{"signerName": text, "usages": texts, "expirationSeconds": number})
	request = object("pinnace.Requestor", map[string]*apiservercel.DeclType{
		"username": text, "uid": text, "groups": texts, "extra": textsByName,
	})
	return csr, spec, request
}

func object(name string, types map[string]*apiservercel.DeclType) *apiservercel.DeclType {
	fields := map[string]*apiservercel.DeclField{}
	for name, fieldType := range types {
		fields[name] = apiservercel.NewDeclField(name, fieldType, true, nil, nil)
	}
	return apiservercel.NewObjectType(name, fields)
}

func newCSRCompiler() (compiler, error) {
	csr, spec, request := variableTypes()
	return newCompiler(map[string]*apiservercel.DeclType{"csr": csr, "spec": spec, "request": request})
}

// activation holds the values of the CEL variables for one CSR.
type activation struct {
	variables map[string]any
	spec      map[string]any // variables["spec"]
	// defaultSeconds is the certificate lifetime that applies if the CSR omits spec.expirationSeconds. It is 0 if the CSR sets that
	// field.
	defaultSeconds int64
}

func (s *Signer) activation(csr *parsedCSR) activation {
	requested, granted := s.usageVariables(csr)
	extra := map[string][]string{}
	for name, values := range csr.spec.Extra {
		extra[name] = values
	}
	a := activation{spec: map[string]any{
		"signerName": csr.spec.SignerName, "usages": requested, "expirationSeconds": int64(ptr.Deref(csr.spec.ExpirationSeconds, 0)),
	}}
	a.variables = map[string]any{
		"csr":     s.csrVariable(csr, granted),
		"spec":    a.spec,
		"request": map[string]any{"username": csr.spec.Username, "uid": csr.spec.UID, "groups": csr.spec.Groups, "extra": extra},
	}
	if csr.spec.ExpirationSeconds == nil {
		a.defaultSeconds = int64(s.Lifetime(nil).Seconds())
	}
	return a
}

// usageVariables returns the values of the CEL variables spec.usages and csr.usages. If the request has no extended key usages,
// spec.usages includes those that the certificate would be valid for, so that a request cannot evade a rule by omitting them.
func (s *Signer) usageVariables(csr *parsedCSR) (spec, certificate []string) {
	for _, usage := range csr.spec.Usages {
		spec = append(spec, string(usage))
	}
	requested, _ := newUsages(csr.spec.Usages)
	granted := usages{key: requested.key, extended: maps.Clone(requested.extended)}
	if !s.names.kubernetes { // the errors below are ignored because Issue reports them
		granted.key, _ = s.grantKeyUsages(requested, algorithmOf(certs.KeyTypeOf(csr.request.PublicKey)))
		purposes, _ := s.grantExtendedUsages(requested)
		for _, purpose := range purposes {
			granted.extended[purpose] = true
		}
	}
	emptyMeansAny := !requested.isCA() || s.usages.extended[x509.ExtKeyUsageAny]
	if len(granted.extended) == 0 && emptyMeansAny {
		granted.extended[x509.ExtKeyUsageAny] = true
	}
	if len(requested.extended) == 0 {
		spec = append(spec, usages{extended: granted.extended}.names()...)
	}
	return spec, granted.names()
}

func (s *Signer) csrVariable(csr *parsedCSR, usages []string) map[string]any {
	extensions, extensionValues := []string{}, map[string]string{}
	for _, extension := range csr.request.Extensions {
		oid := extension.Id.String()
		extensions = append(extensions, oid)
		if slices.Contains(s.config.Extensions, oid) {
			extensionValues[oid] = hex.EncodeToString(extension.Value)
		}
	}
	subject, sans, key := csr.identity.subject.Values(), s.names.sanValues(csr.request, csr.identity), certs.KeyTypeOf(csr.request.PublicKey)
	extraSANs := maps.Clone(sans)
	maps.DeleteFunc(extraSANs, func(sanType string, _ []string) bool { return !s.names.extraSANTypes.Has(sanType) })
	isCA, _ := requestsCA(csr.request) // ignore the error: a request with malformed constraints never gets a CA certificate
	return map[string]any{
		"subject": map[string]any{
			"commonName": last(subject[x509name.CommonName]), "serialNumber": last(subject[x509name.SerialNumber]), "organizations": subject["O"],
			"organizationalUnits": subject["OU"], "countries": subject["C"], "provinces": subject["ST"], "localities": subject["L"],
			"streetAddresses": subject["street"], "postalCodes": subject["postalCode"], "attributes": subject, "dn": csr.identity.subject.String(),
		},
		"dnsNames": sans[x509name.DNS], "ipAddresses": sans[x509name.IP], "uris": sans[x509name.URI], "emailAddresses": sans[x509name.Email],
		"extraSANs": extraSANs, "extensions": extensions, "extensionValues": extensionValues,
		"key": map[string]any{"algorithm": string(algorithmOf(key)), "size": int64(key.Bits)}, "isCA": isCA, "usages": usages,
	}
}

func last(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

// satisfies reports whether the CSR satisfies the expression of a rule or an approval.
//
// If a CSR omits spec.expirationSeconds, expressions see the value 0, but the certificate gets the longest lifetime. Such a CSR
// must not pass "spec.expirationSeconds <= 3600". The expression is therefore evaluated again with the actual lifetime, unless it
// explicitly compares the field with 0.
func (a activation) satisfies(program *compiledExpression) (bool, error) {
	satisfied, err := evaluate[bool](program, a.variables)
	if !satisfied || a.defaultSeconds == 0 || program.comparesExpirationToZero {
		return satisfied, err
	}
	return evaluate[bool](program, a.withExpiration(a.defaultSeconds))
}

func (a activation) withExpiration(seconds int64) map[string]any {
	variables, spec := maps.Clone(a.variables), maps.Clone(a.spec)
	variables["spec"], spec["expirationSeconds"] = spec, seconds
	return variables
}
