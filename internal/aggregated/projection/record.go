// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"crypto/hmac"
	"encoding/json"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// maxRecordSize bounds the size of the record annotation, including its key.
const maxRecordSize = 512

// templateIDLength keeps a record within maxRecordSize.
const templateIDLength = 22

// record is the projection state of a source. It is stored in an annotation, and signed together with every field of
// the source that affects the copy. A valid record proves that all writes to those fields were authorized.
type record struct {
	// Applied is the revision that the copy was last seen with. Pending is stored before the copy is written. A copy
	// with any other revision was not written from this source's history, as after a restore from a backup.
	Applied string `json:"applied,omitempty"`
	Pending string `json:"pending,omitempty"`

	// CopyUID and CopyGeneration describe the copy after the controller's last write. They cannot be stored on the
	// copy: a mutating webhook could change the generation again with that very write.
	CopyUID        types.UID `json:"copyUID,omitempty"`
	CopyGeneration int64     `json:"copyGeneration,omitempty"`
	// SourceGeneration and Template identify the spec and the pod template that were written then.
	SourceGeneration int64  `json:"sourceGeneration,omitempty"`
	Template         string `json:"template,omitempty"`
	// Adopting means that CopyUID and CopyGeneration instead describe an existing native DaemonSet, which a user has
	// asked to overwrite.
	Adopting bool `json:"adopting,omitempty"`

	// Deletion is the propagation policy that the source was deleted with. It is recorded here because the garbage
	// collector removes the corresponding finalizer immediately: the source has no dependents.
	Deletion metav1.DeletionPropagation `json:"deletion,omitempty"`
}

// owns reports whether native was last written from source, whose record is r.
func (r record) owns(source, native *appsv1.DaemonSet) bool {
	revision := native.Annotations[revisionAnnotation]
	return native.Labels[sourceUIDLabel] == string(source.UID) && revision != "" && (revision == r.Applied || revision == r.Pending)
}

// describes reports whether native has the recorded UID and generation.
func (r record) describes(native *appsv1.DaemonSet) bool {
	return native.UID == r.CopyUID && native.Generation == r.CopyGeneration
}

// templateID identifies the pod template of a stored source.
func (k signingKey) templateID(source *appsv1.DaemonSet) (string, error) {
	encoded, err := json.Marshal(source.Spec.Template)
	return k.mac("template", string(encoded))[:templateIDLength], err
}

// revision identifies the content that source gives its copy. It cannot be predicted without the key.
func (k signingKey) revision(source *appsv1.DaemonSet) (string, error) {
	// The round trip erases what storage erases, such as the difference between nil and empty. JSON, unlike
	// protobuf, stays the same when Kubernetes adds an optional field.
	stored, err := source.Spec.Marshal()
	if err != nil {
		return "", err
	}
	content := struct {
		Labels      map[string]string    `json:"labels,omitempty"`
		ChangeCause string               `json:"changeCause"`
		Spec        appsv1.DaemonSetSpec `json:"spec"`
		// Owners are not copied, but a source that is restored with a former owner may be garbage collected.
		Owners []metav1.OwnerReference `json:"owners,omitempty"`
	}{Labels: source.Labels, Owners: source.OwnerReferences, ChangeCause: source.Annotations[changeCauseAnnotation]}
	if err := content.Spec.Unmarshal(stored); err != nil {
		return "", err
	}
	encoded, err := json.Marshal(content)
	if err != nil {
		return "", err
	}
	return k.mac("revision", source.Namespace, source.Name, string(source.UID), strconv.FormatInt(source.Generation, 10), string(encoded)), nil
}

// digest covers the revision, and the fields that decide when and how the copy is deleted.
func (k signingKey) digest(source *appsv1.DaemonSet) (string, error) {
	revision, err := k.revision(source)
	if err != nil {
		return "", err
	}
	lifecycle, err := json.Marshal(struct {
		Finalizers []string `json:"finalizers,omitempty"`
		Deleting   bool     `json:"deleting"`
	}{source.Finalizers, source.DeletionTimestamp != nil})
	if err != nil {
		return "", err
	}
	return k.mac("digest", revision, string(lifecycle)), nil
}

// sign stores r in source, as "<signature> <JSON>".
func (k signingKey) sign(source *appsv1.DaemonSet, r record) error {
	digest, err := k.digest(source)
	if err != nil {
		return err
	}
	payload, err := json.Marshal(r)
	if err != nil {
		return err
	}
	metav1.SetMetaDataAnnotation(&source.ObjectMeta, recordAnnotation, k.mac("record", digest, string(payload))+" "+string(payload))
	return nil
}

// verify returns the record of source, if it has a valid one.
func (k signingKey) verify(source *appsv1.DaemonSet) (r record, valid bool) {
	signature, payload, found := strings.Cut(source.Annotations[recordAnnotation], " ")
	if !found {
		return record{}, false
	}
	digest, err := k.digest(source)
	if err != nil || !hmac.Equal([]byte(signature), []byte(k.mac("record", digest, payload))) {
		return record{}, false
	}
	err = json.Unmarshal([]byte(payload), &r)
	return r, err == nil
}
