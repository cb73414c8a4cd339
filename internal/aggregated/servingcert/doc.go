// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package servingcert manages the serving certificate in aggregated mode. It stores the certificate in a Secret
// shared by the replicas, reloads it without a restart, and injects its CA into the caBundle of the APIServices.
//
// [State.Next] decides when to rotate, so that clients never see a certificate that they do not trust. It does no I/O: each replica
// loads a State from the shared Secret, calls Next, writes the result back, and serves its certificate.
//
// # Permissions
//
//   - get, create, update, patch and watch on the Secret
//   - get, patch and watch on the APIServices
//
// All these permissions can be restricted with resourceNames. Without the watch permission, the controller polls every minute.
//
// # CA rotation
//
// A CA is valid for 2 years. When a third of its lifetime remains:
//
//  1. The next CA is created and added to the CA bundles. It does not sign yet.
//  2. After it has been in every bundle continuously for an hour, it becomes the signing CA and issues a new serving
//     certificate. The previous CA's key is deleted.
//  3. The previous CA stays in the bundles until it expires. A certificate never outlives its CA, so even a replica with
//     stale state is trusted for as long as its certificate is valid.
//
// A serving certificate is valid for 90 days. It is reissued when a third of that remains, or when it lacks a name.
//
// # The Secret
//
//	tls.crt  tls.key    the serving certificate and key
//	ca.crt              every CA that clients must trust: the caBundle of the APIServices
//	ca.key              the key of the signing CA
//	next-ca.key         the key of the next CA, present only during a rotation
//	next-ca.published   the time since which every bundle has contained the next CA
//
// Missing entries are generated. Invalid entries may be intentional, so Load returns an error and nothing is overwritten.
// The exception is an expired CA, which is replaced.
//
// To force a rotation, delete the Secret while replicas are running. They recreate it with a next CA, and the existing CAs
// stay trusted. To distrust a leaked key immediately, stop all replicas, delete the Secret, and remove the caBundle of
// the APIServices.
package servingcert
