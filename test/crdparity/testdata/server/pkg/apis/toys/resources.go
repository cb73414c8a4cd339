// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=toys.example.com
// +pinnace:version=v1
package toys

import toysv1 "github.com/pinnace-io/pinnace/test/crdparity/pkg/apis/toys/v1"

// +pinnace:crd=widgets.yaml
type Widget = toysv1.Widget
