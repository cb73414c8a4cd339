// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func publishRoot(r *run) error { return r.publishRoot(pick(r, allCAs()...)) }

func (r *run) publishRoot(ca authority) error {
	p := r.anyReplica()
	if err := r.must(p, "ca", "rotate", ca.name, "--publish-for=24h"); err != nil {
		return err
	}
	if len(r.keysIn(p, ca, pkiv1alpha1.KeyPending)) != 1 {
		return fmt.Errorf("%s has no Pending key", ca.name)
	}
	return nil
}

func rotate(r *run) error { return r.rotate(pick(r, allCAs()...)) }

func (r *run) rotate(ca authority) error {
	p := r.anyReplica()
	before := r.keysIn(p, ca, pkiv1alpha1.KeyActive)
	if err := r.must(p, "ca", "rotate", ca.name, "--publish-for=0s"); err != nil {
		return err
	}
	if slices.Equal(before, r.keysIn(p, ca, pkiv1alpha1.KeyActive)) {
		return fmt.Errorf("%s has the same Active key", ca.name)
	}
	r.verify()
	return nil
}

// retire is a step that retires a CA key while certificates that it signed are still valid.
func retire(r *run) error {
	ca := pick(r, loginCA(), loginCA(), servingCA())
	if _, err := r.request(r.must, ca); err != nil {
		return err
	}
	if _, err := r.enrolled(ca, true); err != nil {
		return err
	}
	if err := r.rotate(ca); err != nil {
		return err
	}
	p := r.anyReplica()
	retiring := r.keysIn(p, ca, pkiv1alpha1.KeyRetiring)
	// The enrolled machine has not renewed, so it would be cut off.
	if r.try(p, "ca", "retire", ca.name) == nil || !slices.Equal(retiring, r.keysIn(p, ca, pkiv1alpha1.KeyRetiring)) {
		r.markRetired(p, retiring)
		return errors.New(`"ca retire" has cut off a machine without --force`)
	}
	if err := r.must(p, "ca", "retire", ca.name, "--force"); err != nil {
		return err
	}
	r.markRetired(p, retiring)
	return nil
}

func replaceOne(r *run) error {
	ca := pick(r, allCAs()...)
	_, err := r.replace(ca.name, ca)
	return err
}

// replaceAll replaces all CAs. It simulates the response to a leaked backup that was taken during a CA rotation.
func replaceAll(r *run) error {
	if err := r.publishRoot(loginCA()); err != nil {
		return err
	}
	r.verify()
	r.do("back up")
	if _, err := r.replace("--all", allCAs()...); err != nil {
		return err
	}
	maps.Copy(r.discarded, r.archived)
	return nil
}

// replace runs "pinnace ca replace", which must retire every key that the given CAs have ever had. It returns the
// command's output.
func (r *run) replace(argument string, cas ...authority) (output string, err error) {
	var keys []string
	for key, ca := range r.caKeys {
		if slices.Contains(cas, ca) {
			keys = append(keys, key)
		}
	}
	if _, err := r.newAccount(); err != nil {
		return "", err
	}
	p := r.anyReplica()
	if err := r.retry(func() error { output, err = r.output(p, "ca", "replace", argument); return err }); err != nil {
		return "", err
	}
	r.markRetired(p, keys)
	for _, a := range r.accounts {
		a.end("is from before a CA was replaced", time.Now().Add(staleness))
	}
	return output, nil
}

func (r *run) markRetired(p *replica, keys []string) {
	for _, key := range keys {
		r.retired[key] = true
	}
	r.acknowledged, r.handler = time.Now(), p
}

// keysIn returns the IDs of the CA's keys that are in the given phase.
func (r *run) keysIn(p *replica, ca authority, phase pkiv1alpha1.KeyPhase) (ids []string) {
	var keys []pkiv1alpha1.AuthorityKey
	r.check(r.retry(func() (err error) {
		keys, err = r.keys(p, ca)
		return err
	}))
	for _, key := range keys {
		if key.Phase == phase {
			ids = append(ids, keyIDOf(r.rootOf(key)))
		}
	}
	return ids
}

// provideCA adds a user-provided CA to the data directories. It looks like a generated CA and is due for rotation, but the server
// must not modify it. The step removes the CA afterwards.
func provideCA(r *run) error {
	name := r.newName("devices")
	certificatePEM, keyPEM := r.newOldRoot(name + "-ca")
	files := map[string][]byte{}
	for _, p := range r.replicas {
		dir := filepath.Join(p.DataDir, "pki", "authorities", name)
		r.check(os.MkdirAll(dir, 0o700))
		defer os.RemoveAll(dir)
		files[filepath.Join(dir, "ca.crt")], files[filepath.Join(dir, "ca.key")] = certificatePEM, keyPEM
	}
	for path, content := range files {
		r.check(os.WriteFile(path, content, 0o600))
	}
	p := r.anyReplica()
	r.writeSigners("{name: "+name+"}", "")
	errs := []error{r.must(p, "ca", "bundle", name)}
	if r.try(p, "ca", "rotate", name, "--publish-for=0s") == nil {
		errs = append(errs, errors.New("the server has rotated a provided CA"))
	}
	for path, want := range files {
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
			errs = append(errs, fmt.Errorf("the server has changed %s", path))
		}
	}
	r.removeCA(name)
	return errors.Join(errs...)
}

// removeCA restores the model's signers configuration, and waits until no replica has an additional CA.
func (r *run) removeCA(name string) {
	r.writeSigners("", "")
	for _, p := range r.replicas {
		r.cluster.Await(p.name+" to unload "+name, func(context.Context) error {
			if _, err := p.observer.do(http.MethodGet, pkiPath+"certificateauthorities/"+name+"/crl", ""); statusOf(err) != http.StatusNotFound {
				return errors.Join(errors.New("its CRL still exists"), err)
			}
			return nil
		})
	}
}

// writeSigners writes a signers configuration with the model's CAs, and any additional CA and signer in YAML.
func (r *run) writeSigners(extra, extraSigner string) {
	renewing := fmt.Sprintf("{authority: %s, signerName: %s, selfRenewal: true}, %s", servingCA().name, renewingSigner, extraSigner)
	r.write(signersFile, fmt.Appendf(nil, `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: %[3]s}, %[5]s]
signers: [{authority: %[1]s, signerName: %[2]s}, {authority: %[3]s, signerName: %[4]s}, %[6]s]
`, loginCA().name, loginCA().signer, servingCA().name, servingCA().signer, extra, renewing))
}
