// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
)

// The names of Secrets in an archive. They omit the Service's name, so that a restore can use another.
const (
	caEntryPrefix   = "ca-"
	entrySuffix     = ".json"
	projectionEntry = "projection" + entrySuffix
)

// restoredAnnotation is on the Service, which lives as long as the installation. It lists the UIDs of the archived Secrets that
// were restored last.
const restoredAnnotation = "pinnace.dev/restored-secrets"

// encodeSecrets returns the Secrets of an installation by their names in an archive.
func encodeSecrets(ctx context.Context, client corev1client.SecretInterface, service string, authorities []string, withProjection bool) (map[string][]byte, error) {
	names := map[string]string{}
	for _, authority := range authorities {
		names[caEntryPrefix+authority+entrySuffix] = casecrets.Name(service, authority)
	}
	if withProjection {
		names[projectionEntry] = projection.Name
	}
	encoded := map[string][]byte{}
	for entry, name := range names {
		secret, err := client.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return nil, fmt.Errorf("reading Secret %s: %w", name, err)
		}
		secret.ObjectMeta = metav1.ObjectMeta{Name: name, UID: secret.UID, Labels: secret.Labels}
		if encoded[entry], err = json.Marshal(secret); err != nil {
			return nil, err
		}
	}
	// Refuse to write an archive that cannot be restored.
	_, err := decodeSecrets(encoded)
	return encoded, err
}

// archivedSecrets are the Secrets of an archive.
type archivedSecrets struct {
	// cas is keyed by the name of the CA.
	cas map[string]archivedCA
	// projection is nil if projection was disabled.
	projection *corev1.Secret
}

type archivedCA struct {
	secret *corev1.Secret
	ring   keyring.Ring
}

func decodeSecrets(entries map[string][]byte) (archivedSecrets, error) {
	secrets := archivedSecrets{cas: map[string]archivedCA{}}
	for entry, content := range entries {
		secret := &corev1.Secret{}
		err := json.Unmarshal(content, secret)
		switch authority, isCA := strings.CutPrefix(strings.TrimSuffix(entry, entrySuffix), caEntryPrefix); {
		case err != nil:
		case entry == projectionEntry:
			secrets.projection = secret
		case isCA && len(validation.IsDNS1123Subdomain(authority)) == 0:
			ca := archivedCA{secret: secret}
			ca.ring, err = casecrets.Decode(secret)
			secrets.cas[authority] = ca
		default:
			err = errors.New("this version does not know its purpose")
		}
		if err != nil {
			return archivedSecrets{}, fmt.Errorf("cannot use Secret %q (%q in the archive): %w", secret.Name, entry, err)
		}
	}
	return secrets, nil
}

// markRestored records that the installation has had these Secrets, so that a later restore does not mistake a user's replacement
// for a key that the installation generated.
func (s archivedSecrets) markRestored(ctx context.Context, client corev1client.ServiceInterface, service string) error {
	var uids []string
	for _, ca := range s.cas {
		uids = append(uids, string(ca.secret.UID))
	}
	if s.projection != nil {
		uids = append(uids, string(s.projection.UID))
	}
	slices.Sort(uids)
	patch, err := json.Marshal(metav1.PartialObjectMetadata{Annotations: map[string]string{restoredAnnotation: strings.Join(uids, " ")}})
	if err == nil {
		_, err = client.Patch(ctx, service, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return err
}

// secretPlan decides what a restore does with the Secrets, without changing them.
type secretPlan struct {
	client  corev1client.SecretInterface
	service *corev1.Service
	// backupTime is when the archive was written.
	backupTime time.Time
	// exact makes the archive's keys replace the present ones in every case.
	exact bool
	// sameDatabase is true if the database is a later state of the archived one.
	sameDatabase bool

	writes []secretWrite
	// rings holds the keys that each archived CA has after the restore.
	rings             map[string]keyring.Ring
	current, outdated []string
	backup.CarriedOver
}

type secretWrite struct {
	// present is nil if the Secret does not exist.
	present, desired *corev1.Secret
	// saveAs names a Secret that receives the present data first. It is empty if no key would be lost.
	saveAs string
}

func (p *secretPlan) notef(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

func (p *secretPlan) warnf(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

func (p *secretPlan) compute(ctx context.Context, archived archivedSecrets) error {
	p.rings = map[string]keyring.Ring{}
	for _, authority := range slices.Sorted(maps.Keys(archived.cas)) {
		w, err := p.newWrite(ctx, casecrets.Name(p.service.Name, authority), archived.cas[authority].secret)
		if err == nil {
			err = p.planCA(authority, archived.cas[authority], w)
		}
		if err != nil {
			return fmt.Errorf("CA %q: %w", authority, err)
		}
	}
	if archived.projection == nil {
		return nil
	}
	w, err := p.newWrite(ctx, projection.Name, archived.projection)
	switch {
	case err != nil:
		return err
	case w.present == nil || sameData(w.present, w.desired):
	case p.keepsReplacement(w.present, archived.projection):
		p.warnf("the projection key was replaced after the backup and stays so: adopt each DaemonSet again, or restore with --keys-from-backup")
		return nil
	default:
		w.saveAs = savedName(w.present)
		p.notef("The projection key is the backup's again. The replaced key is in Secret %s.", w.saveAs)
	}
	p.writes = append(p.writes, w)
	return nil
}

func (p *secretPlan) newWrite(ctx context.Context, name string, archived *corev1.Secret) (secretWrite, error) {
	desired := archived.DeepCopy()
	desired.ObjectMeta = metav1.ObjectMeta{Name: name, Labels: archived.Labels}
	present, err := p.client.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		present, err = nil, nil
	}
	return secretWrite{present: present, desired: desired}, err
}

// keepsReplacement reports whether an unrelated key was put in place by a user of the installation that the backup is from,
// perhaps after a leak. The alternative is that a new installation generated it.
func (p *secretPlan) keepsReplacement(present, archived *corev1.Secret) bool {
	installed, created := p.service.CreationTimestamp.Time, present.CreationTimestamp.Time
	// "helm uninstall" deletes the Service, but keeps the database and the Secrets.
	survivedReinstall := p.sameDatabase && created.Before(installed)
	sameInstallation := installed.Before(p.backupTime) || survivedReinstall
	recreatedSinceBackup := sameInstallation && !created.Before(p.backupTime)
	restoredBefore := slices.Contains(strings.Fields(p.service.Annotations[restoredAnnotation]), string(archived.UID))
	return !p.exact && (present.UID == archived.UID || restoredBefore || recreatedSinceBackup)
}

func (p *secretPlan) planCA(authority string, archived archivedCA, w secretWrite) error {
	var present keyring.Ring
	var unreadable error
	if w.present != nil {
		present, unreadable = casecrets.Decode(w.present)
	}
	result, isCurrent := archived.ring, false
	switch {
	case w.present == nil:
	case unreadable != nil:
		w.saveAs = savedName(w.present)
		p.warnf("cannot read the replaced CA %q, so keys that it has retired may be trusted again. Its data is in Secret %s: %v", authority, w.saveAs, unreadable)
	case p.exact:
	case present.IsRelated(archived.ring):
		newer, older := archived.ring, present
		if isCurrent = !archived.ring.IsAhead(present); isCurrent {
			newer, older = older, newer
		}
		var err error
		if result, err = newer.Merged(older); err != nil {
			return fmt.Errorf("%w; pass --keys-from-backup to use the backup's", err)
		}
		// Keep the bytes of a ring that the merge has not changed.
		if result.Revision != newer.Revision {
			if w.desired.Data, err = casecrets.Encode(result); err != nil {
				return err
			}
		} else if isCurrent {
			w.desired = w.present
		}
	case p.keepsReplacement(w.present, archived.secret):
		result, isCurrent, w.desired = present, true, w.present
	}
	if ids := archived.ring.KeysNotIn(result); ids != "" {
		p.warnf("CA %q does not trust the backup's key %s, which has been retired or replaced since. If it has not leaked and you need it, "+
			"restore with --keys-from-backup", authority, ids)
	}
	if ids := result.KeysNotIn(archived.ring); ids != "" {
		p.notef("CA %q keeps the newer key %s.", authority, ids)
	}
	if ids := present.KeysNotIn(result); ids != "" {
		w.saveAs = savedName(w.present)
		p.warnf("CA %q no longer trusts key %s, which is now in Secret %s. Request its certificates again, and restart pods that have one",
			authority, ids, w.saveAs)
	}
	p.rings[authority] = result
	p.writes = append(p.writes, w)
	// If only the Secrets have survived, the archive's objects describe the same keys.
	if isCurrent && (p.sameDatabase || !sameData(w.desired, archived.secret)) {
		p.current = append(p.current, authority)
	} else {
		p.outdated = append(p.outdated, authority)
	}
	return nil
}

func sameData(a, b *corev1.Secret) bool { return maps.EqualFunc(a.Data, b.Data, bytes.Equal) }

// savedName depends only on the Secret's name and data, so that a repeated restore saves no second copy.
func savedName(secret *corev1.Secret) string {
	return fmt.Sprintf("replaced-%s-%.5x", secret.Name, sha256.Sum256(fmt.Append(nil, secret.Data)))
}

// apply writes the Secrets. No replica may be running.
func (p *secretPlan) apply(ctx context.Context) error {
	for _, w := range p.writes {
		if err := w.apply(ctx, p.client); err != nil {
			return fmt.Errorf("restoring Secret %s: %w", w.desired.Name, err)
		}
	}
	return nil
}

func (w secretWrite) apply(ctx context.Context, client corev1client.SecretInterface) error {
	if w.present != nil && sameData(w.present, w.desired) {
		return nil
	}
	if w.saveAs != "" {
		saved := &corev1.Secret{Name: w.saveAs, Data: w.present.Data}
		if _, err := client.Create(ctx, saved, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	if w.present != nil {
		// Update in place where possible, because an interruption after a deletion would lose the keys that were merged.
		if w.present.Immutable == nil || !*w.present.Immutable {
			updated := w.present.DeepCopy()
			updated.Data = w.desired.Data
			_, err := client.Update(ctx, updated, metav1.UpdateOptions{})
			return err
		}
		if err := client.Delete(ctx, w.present.Name, *metav1.NewPreconditionDeleteOptions(string(w.present.UID))); err != nil {
			return err
		}
	}
	_, err := client.Create(ctx, w.desired, metav1.CreateOptions{})
	return err
}
