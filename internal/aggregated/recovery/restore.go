// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// RestoreOptions configures a restore.
type RestoreOptions struct {
	// DryRun only checks that the archive can be restored.
	DryRun bool
	// KeysFromBackup restores the archive's keys even if they have been retired or replaced since.
	KeysFromBackup bool
}

// Result describes a restore.
type Result struct {
	backup.Contents
	backup.CarriedOver
	// Serving is true if the API was seen to serve the restored data. It is false if the Deployment has no replicas.
	Serving bool
}

// restore is the state of one call of Installation.Restore.
type restore struct {
	Installation
	RestoreOptions
	server
	archive  *io.SectionReader
	archived archivedSecrets
	helper   *helperPod
	request  backup.ClusterRestore
	checked  checkResult
	plan     *secretPlan
	result   Result
}

// Restore restores the objects and Secrets of an archive, and waits until the API serves them. It changes nothing unless the
// archive is intact and fits the installation. With an error, the Result still describes the changes that were made.
func (in Installation) Restore(ctx context.Context, archive *io.SectionReader, o RestoreOptions) (_ Result, err error) {
	r := &restore{Installation: in, RestoreOptions: o, archive: archive, request: backup.ClusterRestore{ID: rand.Text()}}
	if err := r.checkArchive(ctx); err != nil {
		return Result{}, err
	}
	// Only the helper pod knows the installation's groups, and starting it needs permissions, so begin with the archive's groups.
	suffix := r.result.Cluster.GroupSuffix
	pkiGroup, trustBundleGroup := kubegroups.WithSuffix(pkiv1alpha1.GroupName, suffix), kubegroups.WithSuffix(nativeTrustBundleGroup, suffix)
	if err := in.checkPermissions(ctx, pkiGroup, trustBundleGroup); err != nil {
		return Result{}, err
	}
	if r.server, err = in.findServer(ctx); err != nil {
		return Result{}, err
	}
	if err := r.checkRollout(); err != nil {
		return Result{}, err
	}
	if r.helper, err = in.startHelper(ctx, r.server, r.deployment.Spec.Template); err != nil {
		return Result{}, err
	}
	defer r.helper.stop(ctx)
	in.Progress("Comparing the backup with the installation")
	if err := runWithArchive(ctx, r, actionCheck, &r.checked); err != nil {
		return Result{}, err
	}
	if r.checked.PKIGroup != pkiGroup || r.checked.TrustBundleGroup != trustBundleGroup {
		if err := in.checkPermissions(ctx, r.checked.PKIGroup, r.checked.TrustBundleGroup); err != nil {
			return Result{}, err
		}
	}
	if err := r.planSecrets(ctx); err != nil {
		return Result{}, err
	}
	if o.DryRun {
		// Compare again, because the plan decides which trust bundles stay or return.
		if err := runWithArchive(ctx, r, actionCheck, &r.checked); err != nil {
			return Result{}, err
		}
		r.report(r.checked.Changes)
		return r.result, nil
	}
	if err := r.replaceData(ctx); err != nil {
		return r.result, errors.Join(err, r.cancel(ctx))
	}
	r.helper.stop(ctx)
	if replicas := r.deployment.Spec.Replicas; replicas != nil && *replicas == 0 {
		return r.result, nil
	}
	if err := in.await(ctx, "the API to serve the restored data", r.checkServing); err != nil {
		return r.result, fmt.Errorf("%w\nthe data is restored; check the log of Deployment %s", err, r.deployment.Name)
	}
	r.result.Serving = true
	return r.result, nil
}

func (r *restore) reader() io.Reader { return io.NewSectionReader(r.archive, 0, r.archive.Size()) }

func (r *restore) checkArchive(ctx context.Context) (err error) {
	r.Progress("Verifying the archive")
	if r.result.Contents, err = backup.Verify(ctx, r.reader(), r.Progress); err != nil {
		return err
	}
	if r.result.Cluster == nil {
		return backup.ErrNotCluster
	}
	r.archived, err = decodeSecrets(r.result.Secrets)
	return err
}

// checkRollout fails while the Deployment has replicas of an earlier template.
func (r *restore) checkRollout() error {
	if status := r.deployment.Status; status.UpdatedReplicas < status.Replicas {
		// A replica of an older version would not wait for the restore.
		return fmt.Errorf("the rollout of Deployment %s is not finished: wait for it, undo it, or scale the Deployment to 0", r.deployment.Name)
	}
	return nil
}

func (r *restore) planSecrets(ctx context.Context) error {
	r.plan = &secretPlan{
		client: r.Client.CoreV1().Secrets(r.Service.Namespace), service: r.service,
		backupTime: r.result.CreatedAt, exact: r.KeysFromBackup, sameDatabase: r.checked.SameDatabase,
	}
	err := r.plan.compute(ctx, r.archived)
	r.request.CurrentCAs, r.request.OutdatedCAs, r.request.SameDatabase = r.plan.current, r.plan.outdated, r.checked.SameDatabase
	return err
}

func (r *restore) replaceData(ctx context.Context) error {
	if err := r.run(ctx, actionBegin, nil, io.Discard); err != nil {
		return err
	}
	r.Progress("The API is unavailable until the restore ends")
	if err := r.stopReplicas(ctx); err != nil {
		return err
	}
	// Plan again, because a CA may have rotated until the replicas stopped.
	if err := r.planSecrets(ctx); err != nil {
		return err
	}
	// Write the objects before the Secrets, so that a repeated restore still knows which CAs the present objects describe.
	r.Progress("Restoring the objects")
	var changes backup.Changes
	if err := runWithArchive(ctx, r, actionRestore, &changes); err != nil {
		return err
	}
	r.Progress("Restoring the Secrets")
	if err := r.plan.apply(ctx); err != nil {
		return err
	}
	r.report(changes)
	if err := r.archived.markRestored(ctx, r.Client.CoreV1().Services(r.Service.Namespace), r.Service.Name); err != nil {
		return fmt.Errorf("annotating Service %s: %w", r.Service, err)
	}
	return r.run(ctx, actionFinish, nil, io.Discard)
}

// stopReplicas deletes the server's pods and waits until they are gone. Pods that start later wait for the restore. It also
// deletes the helper pods of earlier commands.
func (r *restore) stopReplicas(ctx context.Context) error {
	client, options := r.Client.CoreV1().Pods(r.Service.Namespace), metav1.ListOptions{LabelSelector: labels.Set(r.service.Spec.Selector).String()}
	list, err := client.List(ctx, options)
	if err != nil {
		return err
	}
	stopping := slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool { return pod.UID == r.helper.pod.UID })
	for _, pod := range stopping {
		if err := client.Delete(ctx, pod.Name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return r.await(ctx, "the replicas to stop", func(ctx context.Context) error {
		list, err := client.List(ctx, options)
		if err != nil {
			return err
		}
		for _, pod := range list.Items {
			if slices.ContainsFunc(stopping, func(old corev1.Pod) bool { return old.UID == pod.UID }) {
				return fmt.Errorf("pod %s is still terminating on node %s", pod.Name, pod.Spec.NodeName)
			}
		}
		return nil
	})
}

// cancel lets the replicas start if no data has changed. Its error describes the state of the installation in either case.
func (r *restore) cancel(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	if r.run(ctx, actionCancel, nil, io.Discard) != nil {
		return errors.New("the restore is incomplete, and no replica starts until one succeeds: run the command again")
	}
	return errors.New("the replicas can start again, but the restore is not confirmed: fix the cause and run the command again")
}

func (r *restore) run(ctx context.Context, action string, stdin io.Reader, stdout io.Writer) error {
	input, err := json.Marshal(r.request)
	if err != nil {
		return err
	}
	return r.helper.run(ctx, action, string(input), stdin, stdout)
}

// runWithArchive runs an action that reads the archive, and decodes its output.
func runWithArchive[T checkResult | backup.Changes](ctx context.Context, r *restore, action string, output *T) error {
	var stdout bytes.Buffer
	if err := r.run(ctx, action, r.reader(), &stdout); err != nil {
		return err
	}
	if err := json.Unmarshal(stdout.Bytes(), output); err != nil {
		return fmt.Errorf("reading the output of pod %s: %w", r.helper.pod.Name, err)
	}
	return nil
}

// report fills in the notes and warnings of the result.
func (r *restore) report(changes backup.Changes) {
	notes := slices.Concat([]string{fmt.Sprintf("Objects written: %d. Objects deleted, because they are not in the backup: %d.", changes.Written, changes.Deleted)},
		changes.Notes, r.plan.Notes)
	warnings := slices.Concat(changes.Warnings, r.plan.Warnings)
	if len(changes.EncryptionKeys) > 0 {
		notes = append(notes, "The objects need these keys in --encryption-provider-config: "+strings.Join(changes.EncryptionKeys, ", "))
	}
	if !r.checked.SameDatabase {
		warnings = append(warnings, "what was revoked or retired after the backup may be trusted again, because the replaced database is new or "+
			"incomplete. Revoke those certificates and retire those keys again")
	}
	for _, authority := range slices.Sorted(maps.Keys(r.archived.cas)) {
		if !slices.Contains(slices.Concat(r.checked.GeneratedCAs, r.checked.ProvidedCAs), authority) {
			warnings = append(warnings, fmt.Sprintf("CA %q is unused and has no CRL until you add it to the signer configuration", authority))
		}
	}
	if r.archived.projection != nil && !r.checked.Projection {
		warnings = append(warnings, "no DaemonSet is projected until you set --daemonset-namespaces as in the installation that was backed up")
	}
	r.result.CarriedOver = backup.CarriedOver{Notes: notes, Warnings: warnings}
}
