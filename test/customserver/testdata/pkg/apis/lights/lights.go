// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=lights.example.com
// +pinnace:version=v1
package lights

import v1 "github.com/pinnace-io/pinnace/test/toys/api/v1"

// +pinnace:crd=config/crd/bases/lights.example.com_lamps.yaml
type Lamp = v1.Lamp
