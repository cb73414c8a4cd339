// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package poddenials keeps the record of the pods that were denied a certificate.
//
// The kubelet never repeats a denied request, and kube-controller-manager deletes it after 15 minutes. Without this record,
// nothing would then show that a running pod's certificate is going to expire.
package poddenials

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"
)

const (
	dataKey = "denials.json"
	// maxBytes is below the size limit of a ConfigMap.
	maxBytes = 1_000_000
	// maxMessage keeps a long message from displacing other pods.
	maxMessage = 300
)

// WaitGrace is how long a request can be pending before its pod counts as waiting. It allows time for a leader election.
const WaitGrace = 30 * time.Second

// Key identifies the requests of one pod to one signer.
type Key struct {
	UID    types.UID `json:"uid"`
	Signer string    `json:"signer"`
}

// KeyOf returns the key of a request.
func KeyOf(request *certificatesv1.PodCertificateRequest) Key {
	return Key{UID: request.Spec.PodUID, Signer: request.Spec.SignerName}
}

// Denial describes a request that was denied, or that failed.
type Denial struct {
	Key
	Namespace string `json:"namespace"`
	Pod       string `json:"pod"`
	Message   string `json:"message"`
	// Time is when the request was created.
	Time metav1.Time `json:"time"`
}

// Of returns the denial of a request, if it has one.
func Of(request *certificatesv1.PodCertificateRequest) (_ Denial, found bool) {
	for _, c := range request.Status.Conditions {
		final := c.Type == certificatesv1.PodCertificateRequestConditionTypeDenied || c.Type == certificatesv1.PodCertificateRequestConditionTypeFailed
		if final && c.Status == metav1.ConditionTrue {
			return Denial{
				Key: KeyOf(request), Namespace: request.Namespace, Pod: request.Spec.PodName, Time: request.CreationTimestamp,
				Message: fmt.Sprintf("%.*s", maxMessage, c.Message),
			}, true
		}
	}
	return Denial{}, false
}

// IsIssued reports whether a request has its certificate.
func IsIssued(request *certificatesv1.PodCertificateRequest) bool {
	return meta.IsStatusConditionTrue(request.Status.Conditions, certificatesv1.PodCertificateRequestConditionTypeIssued)
}

// IsPending reports whether the signer has yet to respond to a request.
func IsPending(request *certificatesv1.PodCertificateRequest) bool {
	_, denied := Of(request)
	return !denied && !IsIssued(request)
}

// IsActive reports whether a pod still needs its certificates.
func IsActive(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}

// Sources returns the sources of a pod's projected volumes.
func Sources(pod *corev1.Pod) (out []corev1.VolumeProjection) {
	for _, volume := range pod.Spec.Volumes {
		if volume.Projected != nil {
			out = append(out, volume.Projected.Sources...)
		}
	}
	return out
}

// Affects reports whether a pod still lacks the certificate. lastIssued is when the newest issued request with the same key was
// created, or zero.
func (d Denial) Affects(pod *corev1.Pod, lastIssued time.Time) bool {
	if pod.UID != d.UID || !IsActive(pod) {
		return false
	}
	certificates := 0
	for _, source := range Sources(pod) {
		if source.PodCertificate != nil && source.PodCertificate.SignerName == d.Signer {
			certificates++
		}
	}
	// A kubelet that restarts asks again. But a request does not say which of several certificates it is for.
	return certificates > 1 || !lastIssued.After(d.Time.Time)
}

// Record is the ConfigMap in which a server keeps its denials.
type Record struct {
	Client corev1client.ConfigMapsGetter
	// Service is the server's Service.
	Service types.NamespacedName
}

// Name returns the name of the ConfigMap.
func (r Record) Name() string { return r.Service.Name + "-denied-pods" }

// Read returns the recorded denials. A damaged record has none, so that the server replaces it.
func (r Record) Read(ctx context.Context) ([]Denial, error) {
	configMap, err := r.Client.ConfigMaps(r.Service.Namespace).Get(ctx, r.Name(), metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var denials []Denial
	if err := json.Unmarshal([]byte(configMap.Data[dataKey]), &denials); err != nil {
		klog.FromContext(ctx).Error(err, "Ignoring a damaged record of denied pods", "configMap", klog.KObj(configMap))
		return nil, nil
	}
	return denials, nil
}

// Write replaces the record with as many of the first denials as fit.
func (r Record) Write(ctx context.Context, fieldManager string, denials []Denial) error {
	const separator = ",\n"
	var entries []string
	size := 0
	for _, denial := range denials {
		entry, err := json.Marshal(denial)
		if err != nil {
			return err
		}
		size += len(entry) + len(separator)
		if size > maxBytes {
			break
		}
		entries = append(entries, string(entry))
	}
	configMap := applycorev1.ConfigMap(r.Name(), r.Service.Namespace).WithData(map[string]string{dataKey: "[" + strings.Join(entries, separator) + "]"})
	_, err := r.Client.ConfigMaps(r.Service.Namespace).Apply(ctx, configMap, metav1.ApplyOptions{FieldManager: fieldManager, Force: true})
	return err
}
