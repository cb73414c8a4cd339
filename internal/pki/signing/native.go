// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

// NativeRequests reports whether the signer also serves the host cluster's own CSRs.
func (s *Signer) NativeRequests() bool { return s.config.NativeRequests }

// FindNative is like Find, but returns nil unless that signer serves native CSRs. An entry without nativeRequests therefore
// excludes its name from a wildcard that has it.
func (s *Signers) FindNative(signerName string) *Signer {
	if signer := s.Find(signerName); signer != nil && signer.NativeRequests() {
		return signer
	}
	return nil
}
