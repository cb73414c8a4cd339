// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// adviseOnNames adds to the error for an argument that may have been meant as the name of a host or a user.
func adviseOnNames(c *clientCommand, err error) error {
	return fmt.Errorf("%w\nfor a DNS name, write dns/NAME; %s", err, adviceOnUsers(c))
}

func adviceOnUsers(c *clientCommand) string {
	return fmt.Sprintf(`for a user, revoke the serial numbers in "%s certificate list --common-name=USER"`, c.Root().Name())
}

// warnAboutRequested counts what a thief may have obtained with a user's login. A revocation does not reach that, because
// machines outlive whoever enrolled them. The user is empty if the certificate was no login.
func warnAboutRequested(ctx context.Context, c *clientCommand, pki pkiclient.Interface, user string) {
	if user == "" {
		return
	}
	done := announceScan(c)
	valid, inGrace, err := caclient.CountRequested(ctx, pki, user)
	done()
	list := c.Root().Name() + " certificate list --requester=" + printable.ShellWord(user)
	if apierrors.IsUnauthorized(err) {
		c.report("This command's own login has ended; the server renews admin.kubeconfig by itself. With a valid one, review what user %q has requested: %s", user, list)
		return
	} else if err != nil {
		c.report("Warning: cannot count the certificates that user %q has requested or enrolled (%v); review with: %s", user, err, list)
		return
	}
	if inGrace == 0 {
		list += " --state=valid"
	}
	if valid+inGrace > 0 {
		c.report("Warning: user %q has requested or enrolled %s that can still be used; review with: %s",
			user, counted(valid+inGrace, "certificate"), list)
	}
}
