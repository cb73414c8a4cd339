// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options_test

import (
	"fmt"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// Options can be set as fields and as flags. Validate reports all errors at once.
func Example() {
	o, err := options.NewStandalone()
	if err != nil {
		panic(err)
	}
	o.DataDir = ""
	if err := o.Parse([]string{"--event-ttl=500ms"}); err != nil {
		panic(err)
	}
	completed, err := o.Complete()
	if err != nil {
		panic(err)
	}
	fmt.Println(completed.Validate())
	// Output:
	// --data-dir must not be empty
	// --event-ttl must be 0 or at least 1s: 500ms
}
