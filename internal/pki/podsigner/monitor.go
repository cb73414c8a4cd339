// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	certificateslisters "k8s.io/client-go/listers/certificates/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
)

const (
	monitorPeriod = 5 * time.Second
	// A denied pod is read once in each recheckPeriod, but at most checksPerPeriod are read in one monitorPeriod.
	recheckPeriod   = 30 * time.Second
	checksPerPeriod = 50
	// maxDenied bounds memory use, also if the server may not read pods and so never learns that they are gone.
	maxDenied = 20_000
)

// monitor counts the pods that lack a certificate, and records the denied ones. It reads only those pods, and caches none.
type monitor struct {
	client  kubernetes.Interface
	record  poddenials.Record
	signers []string

	denied map[poddenials.Key]*deniedPod
	// seen holds the denied requests that have been added, because a request can outlast the need for its certificate.
	seen sets.Set[types.UID]
	// loaded is true once denied includes the record, and changed while the record is out of date.
	loaded, changed bool
}

type deniedPod struct {
	poddenials.Denial
	lastIssued, checked time.Time
}

func newMonitor(client kubernetes.Interface, service types.NamespacedName, signers []string) *monitor {
	return &monitor{
		client: client, record: poddenials.Record{Client: client.CoreV1(), Service: service}, signers: signers,
		denied: map[poddenials.Key]*deniedPod{},
	}
}

func (m *monitor) run(ctx context.Context, informer cache.SharedIndexInformer) {
	if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
		return
	}
	defer lacking().Reset() // only the leader reports
	lister := certificateslisters.NewPodCertificateRequestLister(informer.GetIndexer())
	var logged lasterror.Tracker
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		requests, _ := lister.List(labels.Everything()) // a cache does not fail
		err := m.updateDenied(ctx, requests)
		m.export(requests)
		if err != nil && ctx.Err() == nil && logged.Changed(err) {
			klog.FromContext(ctx).Error(err, "Cannot keep track of denied pods; retrying. Signing is not affected")
		}
	}, monitorPeriod)
}

func (m *monitor) updateDenied(ctx context.Context, requests []*certificatesv1.PodCertificateRequest) error {
	if len(m.signers) == 0 {
		return nil // nothing denies, and the server may read neither pods nor the record
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	loadErr := m.load(ctx)
	m.addRequests(requests)
	checkErr := m.checkPods(ctx)
	return errors.Join(loadErr, checkErr, m.save(ctx))
}

func (m *monitor) load(ctx context.Context) error {
	if m.loaded {
		return nil
	}
	recorded, err := m.record.Read(ctx)
	if err != nil {
		return err
	}
	for _, denial := range recorded {
		m.add(denial)
	}
	m.loaded = true
	return nil
}

// add keeps the latest denial for each key. It reports whether that has changed.
func (m *monitor) add(denial poddenials.Denial) bool {
	known, found := m.denied[denial.Key]
	if found && !denial.Time.After(known.Time.Time) {
		return false
	}
	if !found && len(m.denied) >= maxDenied {
		return false
	}
	m.denied[denial.Key] = &deniedPod{Denial: denial}
	return true
}

func (m *monitor) addRequests(requests []*certificatesv1.PodCertificateRequest) {
	seen := sets.New[types.UID]()
	for _, request := range requests {
		if denial, found := poddenials.Of(request); found && slices.Contains(m.signers, denial.Signer) {
			seen.Insert(request.UID)
			if !m.seen.Has(request.UID) && m.add(denial) {
				m.changed = true
			}
		}
	}
	m.seen = seen
	for _, request := range requests {
		if pod := m.denied[poddenials.KeyOf(request)]; pod != nil && poddenials.IsIssued(request) && request.CreationTimestamp.After(pod.lastIssued) {
			pod.lastIssued = request.CreationTimestamp.Time
		}
	}
}

// checkPods forgets the denials that no longer affect a pod.
func (m *monitor) checkPods(ctx context.Context) error {
	due := slices.DeleteFunc(slices.Collect(maps.Values(m.denied)), func(d *deniedPod) bool { return time.Since(d.checked) < recheckPeriod })
	slices.SortFunc(due, func(a, b *deniedPod) int { return a.checked.Compare(b.checked) })
	for _, denied := range due[:min(len(due), checksPerPeriod)] {
		denied.checked = time.Now()
		pod, err := m.client.CoreV1().Pods(denied.Namespace).Get(ctx, denied.Pod, metav1.GetOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("reading a pod: %w", err)
		}
		if err != nil || !denied.Affects(pod, denied.lastIssued) {
			delete(m.denied, denied.Key)
			m.changed = true
		}
	}
	return nil
}

func (m *monitor) save(ctx context.Context) error {
	if !m.loaded || !m.changed {
		return nil
	}
	var denials []poddenials.Denial
	for _, denied := range m.denied {
		denials = append(denials, denied.Denial)
	}
	// If not all fit, the record has those whose certificates expire first.
	slices.SortFunc(denials, func(a, b poddenials.Denial) int {
		return cmp.Or(a.Time.Compare(b.Time.Time), cmp.Compare(a.UID, b.UID))
	})
	if err := m.record.Write(ctx, Name, denials); err != nil {
		return err
	}
	m.changed = false
	return nil
}

func (m *monitor) export(requests []*certificatesv1.PodCertificateRequest) {
	label := func(signer string) string {
		if slices.Contains(m.signers, signer) {
			return signer
		}
		return otherSigners
	}
	waiting, denied := map[string]int{}, map[string]int{}
	counted := sets.New[poddenials.Key]()
	for _, request := range requests {
		key := poddenials.KeyOf(request)
		if poddenials.IsPending(request) && time.Since(request.CreationTimestamp.Time) > poddenials.WaitGrace && !counted.Has(key) {
			counted.Insert(key)
			waiting[label(key.Signer)]++
		}
	}
	for key := range m.denied {
		denied[label(key.Signer)]++
	}
	for _, signer := range append([]string{otherSigners}, m.signers...) {
		lacking().WithLabelValues(signer, stateWaiting).Set(float64(waiting[signer]))
		lacking().WithLabelValues(signer, stateDenied).Set(float64(denied[signer]))
	}
}
