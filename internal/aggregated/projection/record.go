// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// maxRecordSize bounds the size of the record annotation, including its key.
const maxRecordSize = 544

// shortHashLength is the length of the hashes other than revisions. They are truncated so that a record fits in maxRecordSize.
const shortHashLength = 22

// record is the projection state of a source DaemonSet. It is stored in an annotation, and signed together with every source
// field that affects the native copy. A valid signature proves that all writes to those fields were authorized.
type record struct {
	// These fields are revisions (content hashes) of the source. Applied is the revision last seen on the native copy. Pending is
	// the revision about to be written. A copy with any other revision does not belong to this version of the source, which can
	// happen after a restore from a backup.
	Applied string `json:"applied,omitempty"`
	Pending string `json:"pending,omitempty"`

	// CopyUID and CopyGeneration are the native copy's UID and generation after the controller's last write. They cannot be stored
	// on the copy, because a mutating webhook could change the generation during the write that stores them.
	CopyUID        types.UID `json:"copyUID,omitempty"`
	CopyGeneration int64     `json:"copyGeneration,omitempty"`
	// CopySpec is the hash of the copy's spec at that generation. The records of v0.5.0 and earlier lack it.
	CopySpec string `json:"copySpec,omitempty"`
	// SourceGeneration and Template are the source's generation and pod template hash at the controller's last write.
	SourceGeneration int64  `json:"sourceGeneration,omitempty"`
	Template         string `json:"template,omitempty"`
	// Adopting is true if a user has asked to adopt the existing native DaemonSet with CopyUID and CopyGeneration.
	Adopting bool `json:"adopting,omitempty"`
	// Restored identifies the revision of a copy that the source may adopt, because a backup tool exported both together.
	Restored string `json:"restored,omitempty"`
	// Namespace is the ID of the namespace in which the source was created or adopted, or last had a copy. No copy is created in
	// another one. The records of v0.5.0 and earlier lack it.
	Namespace string `json:"namespace,omitempty"`
	// Annotations is the hash of the source's annotations. It is not in the digest. The records of v0.6.0 and earlier lack it.
	// Those releases let users without the native permission change annotations, so they are not copied while it is empty.
	Annotations string `json:"annotations,omitempty"`
	// Mutated is true once the source stores what the cluster's mutating rules make of it. The records of v0.10.0 and earlier lack it.
	// A longer key would not fit in maxRecordSize.
	Mutated bool `json:"m,omitempty"`

	// Deletion is the propagation policy with which the source DaemonSet was deleted. The policy cannot be read later from the
	// orphan or foregroundDeletion finalizer: the source has no dependents, so the garbage collector removes those finalizers
	// immediately.
	Deletion metav1.DeletionPropagation `json:"deletion,omitempty"`
}

// setDeletion saves the propagation policy of the first DELETE. Later, it ignores a change to Background, because the garbage
// collector's removal of the orphan or foregroundDeletion finalizer looks like such a change.
func (r *record) setDeletion(policy metav1.DeletionPropagation) {
	if r.Deletion == "" || policy != metav1.DeletePropagationBackground {
		r.Deletion = policy
	}
}

// mayHaveCopy is false until the first copy may be written.
func (r record) mayHaveCopy() bool { return r.Applied != "" || r.Pending != "" }

// awaitsFirstCopy reports whether the first copy may be created with a revision, and is not known to exist.
func (r record) awaitsFirstCopy(revision string) bool {
	return r.Pending != "" && r.Pending == revision && r.Applied == "" && r.CopyUID == ""
}

// owns reports whether the native DaemonSet was last written as a copy of the source DaemonSet. r must be the source's record.
func (r record) owns(source, native *appsv1.DaemonSet) bool {
	revision := native.Annotations[revisionAnnotation]
	return native.Labels[sourceUIDLabel] == string(source.UID) && revision != "" && (revision == r.Applied || revision == r.Pending)
}

// wasDetached reports whether native is the recorded copy, from which someone has removed the label.
func (r record) wasDetached(native *appsv1.DaemonSet) bool {
	return native.UID == r.CopyUID && native.Labels[sourceUIDLabel] == "" && r.Applied != "" && native.Annotations[revisionAnnotation] == r.Applied
}

// matchesCopy reports whether the native DaemonSet still has the recorded UID and generation.
func (r record) matchesCopy(native *appsv1.DaemonSet) bool {
	return native.UID == r.CopyUID && native.Generation == r.CopyGeneration
}

func (k signingKey) templateID(source *appsv1.DaemonSet) (string, error) {
	encoded, err := hashedJSON(source.Spec.Template)
	return k.mac("template", encoded)[:shortHashLength], err
}

// annotationsID also covers tracking keys, so that a change to their list invalidates no record.
func (k signingKey) annotationsID(annotations map[string]string) string {
	parts := []string{"annotations"}
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if !isServerKey(key) {
			parts = append(parts, key, annotations[key])
		}
	}
	return k.mac(parts...)[:shortHashLength]
}

func (k signingKey) sameAnnotations(a, b *appsv1.DaemonSet) bool {
	return k.annotationsID(a.Annotations) == k.annotationsID(b.Annotations)
}

// contentID identifies what the cluster's rules can see of a source, including the annotations that its copy does not get.
func (k signingKey) contentID(source *appsv1.DaemonSet) (string, error) {
	revision, err := k.revision(source)
	return revision + k.annotationsID(source.Annotations), err
}

// copyRevision extends the revision by the annotations that are copied. An upgrade does not change it, and so writes no copy:
// mutating admission could make any write restart the pods.
func (k signingKey) copyRevision(source *appsv1.DaemonSet, r record) (string, error) {
	revision, err := k.revision(source)
	annotations := extraAnnotations(source)
	if err != nil || r.Annotations == "" || len(annotations) == 0 {
		return revision, err
	}
	return k.mac("copy revision", revision, k.annotationsID(annotations)), nil
}

// revision returns a keyed hash of the source's spec, labels, change cause and owners. It cannot be predicted without the key.
func (k signingKey) revision(source *appsv1.DaemonSet) (string, error) {
	content, err := (&appsv1.DaemonSet{
		Namespace: source.Namespace, Name: source.Name, UID: source.UID, Generation: source.Generation,
		Labels: source.Labels, Annotations: map[string]string{changeCauseAnnotation: source.Annotations[changeCauseAnnotation]},
		OwnerReferences: source.OwnerReferences, Spec: source.Spec,
	}).Marshal()
	if err != nil {
		return "", err
	}
	id := sha256.Sum256(content)
	if revision, found := k.revisions.Get(id); found {
		return revision.(string), nil
	}
	// Round-trip the content through protobuf, as storage does, to remove differences such as nil versus empty.
	var stored appsv1.DaemonSet
	if err := stored.Unmarshal(content); err != nil {
		return "", err
	}
	revision, err := k.storedRevision(&stored)
	if err == nil {
		k.revisions.Add(id, revision)
	}
	return revision, err
}

// storedRevision hashes JSON, which unlike protobuf stays the same when Kubernetes adds an optional field.
func (k signingKey) storedRevision(source *appsv1.DaemonSet) (string, error) {
	content := struct {
		Labels      map[string]string    `json:"labels,omitempty"`
		ChangeCause string               `json:"changeCause"`
		Spec        appsv1.DaemonSetSpec `json:"spec"`
		// Owners are not copied to the native DaemonSet, but they are part of the hash. A source restored from a backup may refer
		// to a deleted owner and be garbage collected. Because the owners differ, its revision does not match that of the native
		// copy, so the controller does not delete the copy.
		Owners []metav1.OwnerReference `json:"owners,omitempty"`
	}{Labels: source.Labels, Owners: source.OwnerReferences, ChangeCause: source.Annotations[changeCauseAnnotation], Spec: source.Spec}
	encoded, err := hashedJSON(content)
	if err != nil {
		return "", err
	}
	return k.mac("revision", source.Namespace, source.Name, string(source.UID), strconv.FormatInt(source.Generation, 10), encoded), nil
}

// digest returns a keyed hash that covers the source's revision and the fields that control the deletion of the native copy.
func (k signingKey) digest(source *appsv1.DaemonSet) (string, error) {
	revision, err := k.revision(source)
	if err != nil {
		return "", err
	}
	lifecycle, err := hashedJSON(struct {
		Finalizers []string `json:"finalizers,omitempty"`
		Deleting   bool     `json:"deleting"`
	}{source.Finalizers, source.DeletionTimestamp != nil})
	if err != nil {
		return "", err
	}
	return k.mac("digest", revision, lifecycle), nil
}

// sign stores r and its signature in the source DaemonSet's record annotation, as "<signature> <JSON>".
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

// unverifiedRecord reads a record annotation, which anyone may have written. It returns an empty record for any other text.
func unverifiedRecord(annotation string) record {
	var r record
	_, payload, _ := strings.Cut(annotation, " ")
	if json.Unmarshal([]byte(payload), &r) != nil {
		return record{}
	}
	return r
}

// verify returns the record of a source DaemonSet, and whether the record has a valid signature.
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
	if err != nil || (r.Annotations != "" && r.Annotations != k.annotationsID(source.Annotations)) {
		return record{}, false
	}
	return r, true
}
