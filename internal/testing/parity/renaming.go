// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// Renaming translates requests for a server with renamed API groups, and translates its responses back. Scenarios and
// recordings always use the native group names.
type Renaming struct {
	toRenamed, toNative *strings.Replacer
}

// renamedSuffix is the --api-group-suffix that pkg/envtest uses.
const renamedSuffix = ".pinnace.dev"

// NewRenaming returns the Renaming for the groups that pkg/envtest serves in aggregated mode.
func NewRenaming() *Renaming {
	// The patterns include surrounding text, so that other uses of the word "apps" are not replaced.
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
		// Also translate the UTF-16 form, because one scenario sends a UTF-16 body.
		pairs = append(pairs, strings.Join(strings.Split(text, ""), "\x00")+"\x00")
	}
	reverse := []string{
		// The etcd keys of renamed groups include the group name; those of native groups do not.
		"/apps" + renamedSuffix + "/daemonsets", "/daemonsets",
		"/apps" + renamedSuffix + "/controllerrevisions", "/controllerrevisions",
		"/certificates" + renamedSuffix + "/certificatesigningrequests", "/certificatesigningrequests",
		"/certificates" + renamedSuffix + "/clustertrustbundles", "/clustertrustbundles",
		"apps" + renamedSuffix, "apps",
		"certificates" + renamedSuffix, "certificates.k8s.io",
		// These pairs restore the group names in the definitions, tags and operation IDs of OpenAPI documents.
		"dev.pinnace.apps.", "io.k8s.api.apps.",
		"dev.pinnace.certificates.", "io.k8s.api.certificates.",
		"appsPinnaceDev", "apps", "AppsPinnaceDev", "Apps",
		"certificatesPinnaceDev", "certificates", "CertificatesPinnaceDev", "Certificates",
	}
	return &Renaming{toRenamed: strings.NewReplacer(pairs...), toNative: strings.NewReplacer(reverse...)}
}

// text replaces native group names with renamed ones. A nil Renaming changes nothing.
func (r *Renaming) text(text string) string {
	if r == nil {
		return text
	}
	return r.toRenamed.Replace(text)
}

// body renames the groups in a protobuf, CBOR or text body. A body that cannot be decoded is returned unchanged.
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
		if renamed, err := direct.Marshal(r.renameStrings(object)); err == nil {
			return append([]byte(cborPrefix), renamed...)
		}
		return data
	}
	return []byte(r.text(string(data)))
}

// cborPrefix is the self-described CBOR tag (RFC 8949, section 3.4.6).
const cborPrefix = "\xd9\xd9\xf7"

func (r *Renaming) renameStrings(object any) any {
	switch v := object.(type) {
	case string:
		return r.text(v)
	case map[string]any:
		for key := range v {
			v[key] = r.renameStrings(v[key])
		}
	case []any:
		for i := range v {
			v[i] = r.renameStrings(v[i])
		}
	}
	return object
}

// envelope renames the group in a protobuf object's apiVersion and managedFields.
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

// restore changes the group names in a response back to the native ones.
func (r *Renaming) restore(a *Response) {
	if r == nil {
		return
	}
	a.removeOnlyStored()
	a.Text = r.toNative.Replace(a.Text)
	for i := range a.Header {
		a.Header[i] = r.toNative.Replace(a.Header[i])
	}
	for _, document := range a.Documents {
		// Drop the host cluster's own groups, whose names would collide with the restored ones.
		document.eachGroupList(func(groups *Value) {
			keep(groups, func(group *Value) bool {
				return !slices.Contains([]string{"apps", "certificates.k8s.io"}, groupName(group))
			})
		})
		document.replace(r.toNative.Replace)
		document.eachGroupList(func(groups *Value) {
			slices.SortStableFunc(groups.Items, func(a, b *Value) int { return cmp.Compare(nativeOrder(a), nativeOrder(b)) })
		})
	}
}

// removeOnlyStored turns the marks of a DaemonSet that is not projected into one difference. They would otherwise shift the other
// conditions, and return in the requests that are built from a response.
func (r *Response) removeOnlyStored() {
	r.Header = slices.DeleteFunc(r.Header, func(line string) bool {
		marked := strings.HasPrefix(line, `Warning: 299 - "not projected: This DaemonSet is only stored`)
		r.onlyStored = r.onlyStored || marked
		return marked
	})
	// Some errors quote the whole patched object.
	const quoted = `\\+"conditions\\+":\[[^\]]*NamespaceNotEnabled[^\]]*\]`
	inMessage := regexp.MustCompile("," + quoted + "|" + quoted + ",")
	for _, document := range r.Documents {
		if document.Field("kind").orEmpty() == "Status" {
			document.replace(func(text string) string { return inMessage.ReplaceAllString(text, "") })
		}
		document.eachObject(func(status *Value) {
			conditions := status.Field("conditions")
			before := len(conditions.list())
			keep(conditions, func(c *Value) bool { return c.Field("reason").orEmpty() != "NamespaceNotEnabled" })
			if len(conditions.list()) < before {
				r.onlyStored = true
				status.keepMembers(func(key string) bool { return key != "conditions" || len(conditions.Items) > 0 })
			}
		})
	}
}

// eachGroupList calls the visit function for every list that might contain API groups from a discovery document.
func (v *Value) eachGroupList(visit func(*Value)) {
	v.eachObject(func(object *Value) {
		for _, list := range []*Value{object.Field("groups"), object.Field("items")} {
			if list != nil {
				visit(list)
			}
		}
	})
}

func groupName(group *Value) string {
	if group.Field("versions") == nil {
		return ""
	}
	return cmp.Or(group.Field("name"), group.At("metadata", "name")).orEmpty()
}

// nativeOrder returns a group's position in kube-apiserver's discovery document. Renamed groups are listed last, so the restore
// method uses this position to sort them back into the native order.
func nativeOrder(group *Value) int {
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

// nativeGroup maps a kind in a renamed group to the native kind in client-go's scheme.
func nativeGroup(kind schema.GroupVersionKind) schema.GroupVersionKind {
	switch kind.Group {
	case "apps" + renamedSuffix:
		kind.Group = "apps"
	case "certificates" + renamedSuffix:
		kind.Group = "certificates.k8s.io"
	}
	return kind
}
