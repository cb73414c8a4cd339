// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// Version identifies the state of the files that a service loads. It has a hash of the content and the modification
// time of each file that exists. A hash therefore never recurs, even if a file gets its earlier content back.
type Version struct {
	Files     []string `json:"files"`
	Keystores []string `json:"keystores,omitempty"`
}

// Version returns the version of NAME.crt, NAME-ca.crt, the selected extra files and the kubeconfig, which may be "".
// The key needs no part in it, because it changes only with the certificate.
func (s Set) Version(kubeconfig string) Version {
	version := Version{Files: slices.Concat(hashOf(s.Certificate()), hashOf(s.Roots()), hashOf(kubeconfig))}
	for _, file := range s.ExtraFiles(s.Extras()) {
		if file.Selected && file.holdsKey {
			version.Keystores = append(version.Keystores, hashOf(file.Path)...)
		} else if file.Selected {
			version.Files = append(version.Files, hashOf(file.Path)...)
		}
	}
	return version
}

// Fingerprint changes with the Version, the saved state, the password or one of the other files.
func (s Set) Fingerprint(others ...string) string {
	content := fmt.Append(nil, s.Version(""))
	for _, path := range append(others, s.hidden(".state"), s.Extras().PasswordFile) {
		content = fmt.Append(content, hashOf(path))
	}
	return certs.Hash(content)
}

func hashOf(path string) []string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	content, _ := userfile.ReadCredential(path) // the time still shows that an unreadable or large file has changed
	return []string{certs.Hash(fmt.Append(content, info.ModTime().UnixNano()))}
}

// Includes reports whether v has every file of a later version. A removed file gives a service nothing to load.
func (v Version) Includes(later Version) bool {
	known := slices.Concat(v.Files, v.Keystores)
	isNew := func(hash string) bool { return !slices.Contains(known, hash) }
	return !slices.ContainsFunc(later.Files, isNew) && !slices.ContainsFunc(later.Keystores, isNew)
}

// reloadRecord is the content of .NAME.reloaded. If it is lost or outdated, the only effect is another reload.
type reloadRecord struct {
	Version
	// Commands holds the hashes of the reload commands that have succeeded with this version. Each command may be for
	// another service. It is empty if the files are new, so that no service can have loaded an earlier version.
	Commands []string `json:"commands,omitempty"`
}

func (s Set) readReloadRecord() (record reloadRecord) {
	content, _ := userfile.ReadCredential(s.hidden(".reloaded"))
	if json.Unmarshal(content, &record) != nil {
		return reloadRecord{}
	}
	return record
}

func (s Set) writeReloadRecord(record reloadRecord) error {
	content, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return writeLike(s.hidden(".reloaded"), content, s.Certificate(), certificateMode)
}

// RecordFirstVersion records that new files need no reload, unless there have been files of this name before.
func (s Set) RecordFirstVersion(version Version) error {
	if datadir.Exists(s.hidden(".reloaded")) {
		return nil
	}
	return s.writeReloadRecord(reloadRecord{Version: version})
}

// IsFirstVersion reports whether the files are unchanged since RecordFirstVersion.
func (s Set) IsFirstVersion(version Version) bool {
	record := s.readReloadRecord()
	return record.Includes(version) && len(record.Commands) == 0
}

// RecordReload records that a reload command has succeeded with a version of the files.
func (s Set) RecordReload(version Version, command string) error {
	record := s.readReloadRecord()
	if !record.Includes(version) {
		record = reloadRecord{Version: version}
	}
	record.Commands = append(record.Commands, certs.Hash([]byte(command)))
	return s.writeReloadRecord(record)
}

// IsReloaded reports whether RecordReload was called with these arguments, and with no other version since.
func (s Set) IsReloaded(version Version, command string) bool {
	record := s.readReloadRecord()
	return record.Includes(version) && slices.Contains(record.Commands, certs.Hash([]byte(command)))
}
