// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// certificateNameAnnotation keeps the name under which a client has stored its certificate, once the names have changed.
const certificateNameAnnotation = "pki.pinnace.dev/certificate-name"

func certificateNameOf(credential *pkiv1alpha1.ACMECredential) string {
	// Another user can have set the annotation, and it becomes part of a shell command.
	if name := credential.Annotations[certificateNameAnnotation]; acmecred.ValidatePattern(name) == nil {
		return acmecred.Example(name)
	}
	return examplesOf(credential.Spec.Names)[0]
}

func newACMEUpdate(o Options) *cobra.Command {
	var client string
	command := newClientCommand(o, &cobra.Command{
		Use:   "update ID NAME...",
		Short: "Change the names of a credential, and keep its accounts",
		Long: `Replace the names that a credential allows. List all of them, as for "acme create".
Its accounts keep working, and certificates that they already have stay valid.
A certificate with a name that you remove can no longer be renewed.

You become the credential's creator, and need the same permissions.`,
		Example: "  {program} acme update x7k2m9qv4dbc web.example.test shop.example.test --client=certbot",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 2 || args[0] == "" {
				return usageError{errors.New("ID and at least one NAME are required")}
			}
			return nil
		},
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		names, err := parseACMEArguments(client, args[1:])
		if err != nil {
			return usageError{err}
		}
		settings, err := updateACMECredential(ctx, c, args[0], names)
		if err != nil {
			return err
		}
		if removed := slices.DeleteFunc(slices.Clone(settings.previousNames), func(name string) bool {
			return slices.Contains(names, name) || (!isPattern(name) && acmecred.Allows(names, name))
		}); len(removed) > 0 {
			c.report("Warning: a certificate for %s no longer renews, so change the client too", strings.Join(removed, ", "))
		}
		switch {
		case c.json:
			return printJSON(c.OutOrStdout(), settings)
		case client == "":
			c.printLine("Credential %s now allows %s", settings.KeyID, strings.Join(names, ", "))
			return nil
		}
		c.report("Credential %s now allows %s. Run this where you ran its first settings:", settings.KeyID, strings.Join(names, ", "))
		return settings.print(c, client)
	})
	command.Flags().StringVar(&client, "client", "", "Print the commands that give this client the new names: "+acmeClientNames()+".")
	return command
}

func updateACMECredential(ctx context.Context, c *clientCommand, id string, names []string) (s acmeSettings, _ error) {
	client, err := c.connect(ctx)
	if err != nil {
		return s, err
	}
	pki, err := client.PKI()
	if err != nil {
		return s, err
	}
	credential, err := pki.ACMECredentials().Get(ctx, id, metav1.GetOptions{})
	if err != nil {
		return s, err
	}
	if s, err = settingsOf(ctx, client, credential); err != nil {
		return s, err
	}
	if grant := credential.Status.Grant; grant.Reason != "" && slices.Equal(names, s.Names) { // the server checks a change
		c.report("Warning: %s", grant.Message)
	}
	s.previousNames, s.Names = s.Names, names
	list, err := json.Marshal(names)
	if err != nil {
		return s, err
	}
	patch := fmt.Appendf(nil, `{"metadata": {"resourceVersion": %q, "annotations": {%q: %q}}, "spec": {"names": %s}}`,
		credential.ResourceVersion, certificateNameAnnotation, s.certificateName, list)
	_, err = pki.ACMECredentials().Patch(ctx, id, types.MergePatchType, patch, metav1.PatchOptions{})
	return s, err
}
