// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// Renaming brings what a scenario says into the words of a server whose groups are renamed, and its answers back: scenarios and
// recordings know the native names.
type Renaming struct {
	there, back *strings.Replacer
}

// renamedSuffix is what the renamed groups end with, that of pkg/envtest.
const renamedSuffix = ".pinnace.dev"

// NewRenaming returns that of the groups that pkg/envtest serves behind a kube-apiserver.
func NewRenaming() *Renaming {
	// With what is around a name, so that the word "apps" stays where it is a word.
	pairs := []string{
		`"apiVersion":"apps`, `"apiVersion":"apps` + renamedSuffix,
		"apps/v1", "apps" + renamedSuffix + "/v1",
		"apps/__internal", "apps" + renamedSuffix + "/__internal",
		"/apis/apps", "/apis/apps" + renamedSuffix,
		"certificates.k8s.io", "certificates" + renamedSuffix,
		"/registry/daemonsets", "/registry/apps" + renamedSuffix + "/daemonsets",
		"/registry/controllerrevisions", "/registry/apps" + renamedSuffix + "/controllerrevisions",
		"/registry/certificatesigningrequests", "/registry/certificates" + renamedSuffix + "/certificatesigningrequests",
		"/registry/clustertrustbundles", "/registry/certificates" + renamedSuffix + "/clustertrustbundles",
	}
	for _, text := range pairs {
		// One scenario sends UTF-16.
		pairs = append(pairs, strings.Join(strings.Split(text, ""), "\x00")+"\x00")
	}
	answers := []string{
		// Keys have the group in them, unlike those of native groups.
		"/apps" + renamedSuffix + "/daemonsets", "/daemonsets",
		"/apps" + renamedSuffix + "/controllerrevisions", "/controllerrevisions",
		"/certificates" + renamedSuffix + "/certificatesigningrequests", "/certificatesigningrequests",
		"/certificates" + renamedSuffix + "/clustertrustbundles", "/clustertrustbundles",
		"apps" + renamedSuffix, "apps",
		"certificates" + renamedSuffix, "certificates.k8s.io",
		// Definitions, tags and operations of OpenAPI documents.
		"dev.pinnace.apps.", "io.k8s.api.apps.",
		"dev.pinnace.certificates.", "io.k8s.api.certificates.",
		"appsPinnaceDev", "apps", "AppsPinnaceDev", "Apps",
		"certificatesPinnaceDev", "certificates", "CertificatesPinnaceDev", "Certificates",
	}
	return &Renaming{there: strings.NewReplacer(pairs...), back: strings.NewReplacer(answers...)}
}

// text is text as the server has it; a nil Renaming changes nothing.
func (r *Renaming) text(text string) string {
	if r == nil {
		return text
	}
	return r.there.Replace(text)
}

// body is a body as the server has it, in whatever form. What can't be read stays as it is.
func (r *Renaming) body(data []byte) []byte {
	if r == nil {
		return data
	}
	if content, found := bytes.CutPrefix(data, []byte(protobufPrefix)); found {
		if renamed, err := r.envelope(content); err == nil {
			return append([]byte(protobufPrefix), renamed...)
		}
		return data
	}
	if content, found := bytes.CutPrefix(data, []byte(cborPrefix)); found {
		var object any
		if direct.Unmarshal(content, &object) != nil {
			return data
		}
		if renamed, err := direct.Marshal(r.inside(object)); err == nil {
			return append([]byte(cborPrefix), renamed...)
		}
		return data
	}
	return []byte(r.text(string(data)))
}

// cborPrefix is the tag that an object in CBOR begins with (RFC 8949, 3.4.6).
const cborPrefix = "\xd9\xd9\xf7"

// inside changes the texts of a decoded object.
func (r *Renaming) inside(object any) any {
	switch v := object.(type) {
	case string:
		return r.text(v)
	case map[string]any:
		for key := range v {
			v[key] = r.inside(v[key])
		}
	case []any:
		for i := range v {
			v[i] = r.inside(v[i])
		}
	}
	return object
}

// envelope changes an object in protobuf: its version, and those in its managedFields.
func (r *Renaming) envelope(content []byte) ([]byte, error) {
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(content); err != nil {
		return nil, err
	}
	if len(content) == 0 {
		return content, nil
	}
	object, err := newObject(envelope.GroupVersionKind())
	envelope.APIVersion = r.text(envelope.APIVersion)
	if err != nil {
		return envelope.Marshal()
	}
	message, isMessage := object.(interface {
		metav1.Object
		Marshal() ([]byte, error)
		Unmarshal(data []byte) error
	})
	if isMessage && message.Unmarshal(envelope.Raw) == nil && len(message.GetManagedFields()) > 0 {
		managed := message.GetManagedFields()
		for i := range managed {
			managed[i].APIVersion = r.text(managed[i].APIVersion)
		}
		if envelope.Raw, err = message.Marshal(); err != nil {
			return nil, err
		}
	}
	return envelope.Marshal()
}

// answer brings an answer back into native names.
func (r *Renaming) answer(a *Answer) {
	if r == nil {
		return
	}
	a.Text = r.back.Replace(a.Text)
	for i := range a.Header {
		a.Header[i] = r.back.Replace(a.Header[i])
	}
	for _, document := range a.Documents {
		// The cluster has groups of the native names as well.
		document.discovered(func(groups *Value) {
			keep(groups, func(group *Value) bool {
				return !slices.Contains([]string{"apps", "certificates.k8s.io"}, groupName(group))
			})
		})
		document.replace(r.back.Replace)
		document.discovered(func(groups *Value) {
			slices.SortStableFunc(groups.Items, func(a, b *Value) int { return cmp.Compare(nativePlace(a), nativePlace(b)) })
		})
	}
}

// discovered calls found for every list that may be one of groups.
func (v *Value) discovered(found func(*Value)) {
	v.objects(func(object *Value) {
		for _, list := range []*Value{object.Field("groups"), object.Field("items")} {
			if list != nil {
				found(list)
			}
		}
	})
}

// groupName is the name of a group in a document of discovery, "" for anything else.
func groupName(group *Value) string {
	if group.Field("versions") == nil {
		return ""
	}
	return cmp.Or(group.Field("name"), group.At("metadata", "name")).orEmpty()
}

// nativePlace is where kube-apiserver has a served group among the others: it puts renamed ones last.
func nativePlace(group *Value) int {
	return slices.Index([]string{
		"apps", "events.k8s.io", "authentication.k8s.io", "authorization.k8s.io", "certificates.k8s.io", "rbac.authorization.k8s.io", "coordination.k8s.io",
	}, groupName(group))
}

func (v *Value) replace(replace func(string) string) {
	v.Text = replace(v.Text)
	for i := range v.Members {
		v.Members[i].Key = replace(v.Members[i].Key)
		v.Members[i].Value.replace(replace)
	}
	for _, item := range v.Items {
		item.replace(replace)
	}
}

// nativeGroup is the kind by which client-go's scheme knows a kind of a renamed group.
func nativeGroup(kind schema.GroupVersionKind) schema.GroupVersionKind {
	switch kind.Group {
	case "apps" + renamedSuffix:
		kind.Group = "apps"
	case "certificates" + renamedSuffix:
		kind.Group = "certificates.k8s.io"
	}
	return kind
}
