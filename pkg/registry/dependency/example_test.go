// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency_test

import (
	"fmt"

	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// Inventory stands for a connection to another system.
type Inventory struct{ Address string }

// Close closes the connection.
func (i *Inventory) Close() error {
	fmt.Println("closed", i.Address)
	return nil
}

// A custom server provides values in its Setup function. The server creates the Set, and closes it when it stops.
func Example() {
	set := &dependency.Set{}
	inventory := &Inventory{Address: "inventory.example:5432"}
	dependency.Provide(set, inventory)
	set.OnShutdown(inventory.Close)

	// A controller or an admission plugin asks for the value by its type.
	found, err := dependency.Get[*Inventory](set)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("found", found.Address)

	if err := set.Close(); err != nil {
		fmt.Println(err)
	}
	// Output:
	// found inventory.example:5432
	// closed inventory.example:5432
}
