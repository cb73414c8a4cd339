// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"crypto/rand"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// orderLifetime is at most the TTL of an ACMEOrder.
	orderLifetime = time.Hour
	// maxIdentifiers is the number of SANs that a record keeps.
	maxIdentifiers   = 100
	maxReplacesBytes = 256

	statusReady       = "ready"
	statusValid       = "valid"
	statusInvalid     = "invalid"
	statusDeactivated = "deactivated"
	statusExpired     = "expired"
)

type identifier struct {
	Type  string `json:"type"`
	Value string `json:"value"`
}

func identifierOf(name string) identifier {
	if acmecred.IsIP(name) {
		return identifier{"ip", name}
	}
	return identifier{"dns", name}
}

// namesOf returns the distinct names of an order's identifiers.
func namesOf(identifiers []identifier) (names []string, _ error) {
	if len(identifiers) == 0 || len(identifiers) > maxIdentifiers {
		return nil, badRequest(malformed, "an order must have 1 to %d identifiers", maxIdentifiers)
	}
	for _, id := range identifiers {
		// Only ASCII letters are folded, because Unicode has others that fold to them.
		name := strings.Map(func(r rune) rune {
			if 'A' <= r && r <= 'Z' {
				return r + 'a' - 'A'
			}
			return r
		}, id.Value)
		switch {
		case id.Type != "dns" && id.Type != "ip":
			return nil, badRequest(unsupportedIdentifier, "the identifier type %.20q is neither dns nor ip", id.Type)
		case id.Type == "dns" && !acmecred.IsDNSName(name), id.Type == "ip" && !acmecred.IsIP(name):
			return nil, badRequest(rejectedIdentifier, "%.300q is not a valid identifier of type %s", id.Value, id.Type)
		case !slices.Contains(names, name):
			names = append(names, name)
		}
	}
	return names, nil
}

func checkNames(credential *pkiv1alpha1.ACMECredential, names []string) error {
	for _, name := range names {
		if !acmecred.Allows(credential.Spec.Names, name) {
			return badRequest(rejectedIdentifier, "credential %s does not allow %q, but only %s",
				credential.Name, name, strings.Join(credential.Spec.Names, ", "))
		}
	}
	return nil
}

func (s *Server) newOrder(w http.ResponseWriter, r *signedRequest) error {
	payload, err := decode[struct {
		Identifiers []identifier `json:"identifiers"`
		NotBefore   string       `json:"notBefore"`
		NotAfter    string       `json:"notAfter"`
		Replaces    string       `json:"replaces"`
	}](r.payload)
	if err != nil {
		return err
	}
	if payload.NotBefore+payload.NotAfter != "" {
		return badRequest(malformed, "notBefore and notAfter are not supported: the credential sets the lifetime")
	} else if _, _, ok := parseCertificateID(payload.Replaces); payload.Replaces != "" && !ok {
		return badRequest(malformed, "replaces is not the identifier of a certificate")
	}
	names, err := namesOf(payload.Identifiers)
	if err == nil {
		err = checkNames(r.credential, names)
	}
	if err == nil {
		err = s.limits.orders.take(r.account.Name)
	}
	if err != nil {
		return err
	}
	order, err := s.orders.create(r.Context(), &pkiv1alpha1.ACMEOrder{
		Name: strings.ToLower(rand.Text()),
		Spec: pkiv1alpha1.ACMEOrderSpec{AccountName: r.account.Name, Names: names, Replaces: payload.Replaces},
	})
	if err != nil {
		return err
	}
	return s.writeOrder(w, http.StatusCreated, order)
}

func expiryOf(order *pkiv1alpha1.ACMEOrder) time.Time {
	return order.CreationTimestamp.Add(orderLifetime).UTC()
}

// statusOf never returns "pending", because the credential has already authorized the names.
func statusOf(order *pkiv1alpha1.ACMEOrder) string {
	switch {
	case order.Status.SerialNumber != "":
		return statusValid
	case order.Status.Deactivated, time.Now().After(expiryOf(order)):
		return statusInvalid
	}
	return statusReady
}

func (s *Server) writeOrder(w http.ResponseWriter, status int, order *pkiv1alpha1.ACMEOrder) error {
	response := struct {
		Status         string       `json:"status"`
		Expires        time.Time    `json:"expires"`
		Identifiers    []identifier `json:"identifiers"`
		Authorizations []string     `json:"authorizations"`
		Finalize       string       `json:"finalize"`
		Certificate    string       `json:"certificate,omitempty"`
		Replaces       string       `json:"replaces,omitempty"`
	}{
		Status: statusOf(order), Expires: expiryOf(order), Finalize: s.link("order", order.Name, "finalize"),
		Replaces: order.Spec.Replaces,
	}
	for i, name := range order.Spec.Names {
		response.Identifiers = append(response.Identifiers, identifierOf(name))
		response.Authorizations = append(response.Authorizations, s.link("order", order.Name, "authorization", strconv.Itoa(i)))
	}
	if response.Status == statusValid {
		response.Certificate = s.link("certificate", order.Status.SerialNumber)
	}
	w.Header().Set("Location", s.link("order", order.Name))
	return writeJSON(w, status, response)
}

// orderOf returns the order in the request's URL, if it is that account's.
func (s *Server) orderOf(r *signedRequest) (*pkiv1alpha1.ACMEOrder, error) {
	order, err := s.orders.get(r.Context(), r.PathValue("id"))
	switch {
	case apierrors.IsNotFound(err):
		return nil, newProblem(http.StatusNotFound, malformed, "there is no such order; orders last an hour")
	case err == nil && order.Spec.AccountName != r.account.Name:
		return nil, forbidden("this order belongs to another account")
	}
	return order, err
}

func (s *Server) getOrder(w http.ResponseWriter, r *signedRequest) error {
	order, err := s.orderOf(r)
	if err != nil {
		return err
	}
	return s.writeOrder(w, http.StatusOK, order)
}

func (s *Server) listOrders(w http.ResponseWriter, r *signedRequest) error {
	if r.PathValue("id") != r.account.Name {
		return forbidden("this is another account")
	}
	// This reads the orders of all accounts, so it counts as an order.
	if err := s.limits.orders.take(r.account.Name); err != nil {
		return err
	}
	orders, err := s.orders.list(r.Context(), "spec.accountName", r.account.Name)
	if err != nil {
		return err
	}
	links := []string{}
	for _, order := range orders {
		if statusOf(order) != statusInvalid {
			links = append(links, s.link("order", order.Name))
		}
	}
	return writeJSON(w, http.StatusOK, map[string][]string{"orders": links})
}

// authorization derives an authorization from its order. Deactivating one makes an unfinished order invalid.
func (s *Server) authorization(w http.ResponseWriter, r *signedRequest) error {
	order, err := s.orderOf(r)
	if err != nil {
		return err
	}
	i, err := strconv.Atoi(r.PathValue("n"))
	if err != nil || i < 0 || i >= len(order.Spec.Names) {
		return newProblem(http.StatusNotFound, malformed, "there is no such authorization")
	}
	status := statusValid
	if len(r.payload) > 0 {
		if payload, _ := decode[struct {
			Status string `json:"status"`
		}](r.payload); payload.Status != statusDeactivated {
			return badRequest(malformed, "an authorization can only be deactivated")
		}
		if _, err := s.orders.update(r.Context(), order.Name, func(stored *pkiv1alpha1.ACMEOrder) error {
			stored.Status.Deactivated = stored.Status.SerialNumber == ""
			return nil
		}); err != nil {
			return err
		}
	}
	if len(r.payload) > 0 || order.Status.Deactivated {
		status = statusDeactivated
	} else if time.Now().After(expiryOf(order)) {
		status = statusExpired
	}
	name, isWildcard := strings.CutPrefix(order.Spec.Names[i], "*.")
	return writeJSON(w, http.StatusOK, struct {
		Status     string     `json:"status"`
		Expires    time.Time  `json:"expires"`
		Identifier identifier `json:"identifier"`
		Challenges []struct{} `json:"challenges"`
		Wildcard   bool       `json:"wildcard,omitempty"`
	}{status, expiryOf(order), identifierOf(name), []struct{}{}, isWildcard})
}
