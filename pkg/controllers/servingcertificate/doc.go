// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package servingcertificate manages the serving certificate in aggregated mode. It stores the certificate in a Secret
// shared by the replicas, reloads it without a restart, and injects its CA into the caBundle of the APIServices.
// Package rotation decides when certificates are rotated.
//
// # Permissions
//
//   - get, create, update, patch and watch on the Secret
//   - get, patch and watch on the APIServices
//
// All these permissions can be restricted with resourceNames. Without the watch permission, the controller polls every minute.
package servingcertificate
