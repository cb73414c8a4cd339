// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmeclient is an ACME client for tests and benchmarks. It never retries, and can send invalid requests.
package acmeclient

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/go-jose/go-jose/v4"
)

// Client is one account of a Pinnace server. It is not safe for concurrent use.
type Client struct {
	HTTP *http.Client
	// URL is the server's --acme-url.
	URL string
	Key *ecdsa.PrivateKey
	// Account is the account's URL. If it is empty, requests have the key itself.
	Account string

	nonce string
}

// New returns a client with a new key.
func New(client *http.Client, url string) *Client {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // never fails
	return &Client{HTTP: client, URL: url, Key: key}
}

// Problem is an error response.
type Problem struct {
	Type, Detail string
	Status       int
}

func (p *Problem) Error() string { return fmt.Sprintf("%d %s: %s", p.Status, p.Type, p.Detail) }

// Response is a successful response.
type Response struct {
	Location string
	Body     []byte
}

// Object is the payload of a request.
type Object map[string]any

// Send sends a request as it is.
func (c *Client) Send(ctx context.Context, method, url string, body []byte) (Response, error) {
	c.nonce = ""
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return Response{}, err
	}
	request.Header.Set("Content-Type", "application/jose+json")
	response, err := c.HTTP.Do(request)
	if err != nil {
		return Response{}, err
	}
	defer response.Body.Close()
	c.nonce = response.Header.Get("Replay-Nonce")
	if body, err = io.ReadAll(response.Body); err == nil && response.StatusCode >= http.StatusBadRequest {
		problem := &Problem{Detail: string(body), Status: response.StatusCode}
		_ = json.Unmarshal(body, problem) // the body is the detail otherwise
		err = problem
	}
	return Response{response.Header.Get("Location"), body}, err
}

func sign(key jose.SigningKey, headers map[jose.HeaderKey]any, payload []byte) ([]byte, error) {
	signer, err := jose.NewSigner(key, &jose.SignerOptions{EmbedJWK: headers["kid"] == nil, ExtraHeaders: headers})
	if err != nil {
		return nil, err
	}
	signed, err := signer.Sign(payload)
	if err != nil {
		return nil, err
	}
	return []byte(signed.FullSerialize()), nil
}

// Sign returns the body of a request. A nil payload makes it a POST-as-GET.
func (c *Client) Sign(ctx context.Context, url string, payload Object) (_ []byte, err error) {
	if c.nonce == "" {
		if _, err := c.Send(ctx, http.MethodHead, c.URL+"/new-nonce", nil); err != nil {
			return nil, err
		}
	}
	headers, content := map[jose.HeaderKey]any{"url": url, "nonce": c.nonce}, []byte{}
	c.nonce = ""
	if c.Account != "" {
		headers["kid"] = c.Account
	}
	if payload != nil {
		if content, err = json.Marshal(payload); err != nil {
			return nil, err
		}
	}
	return sign(jose.SigningKey{Algorithm: jose.ES256, Key: c.Key}, headers, content)
}

// Post signs and sends a request.
func (c *Client) Post(ctx context.Context, url string, payload Object) (Response, error) {
	body, err := c.Sign(ctx, url, payload)
	if err != nil {
		return Response{}, err
	}
	return c.Send(ctx, http.MethodPost, url, body)
}

// Register creates the account, or finds it.
func (c *Client) Register(ctx context.Context, keyID string, secret []byte) error {
	url := c.URL + "/new-account"
	public, err := jose.JSONWebKey{Key: c.Key.Public()}.MarshalJSON()
	if err != nil {
		return err
	}
	binding, err := sign(jose.SigningKey{Algorithm: jose.HS256, Key: secret}, map[jose.HeaderKey]any{"url": url, "kid": keyID}, public)
	if err != nil {
		return err
	}
	c.Account = ""
	response, err := c.Post(ctx, url, Object{"externalAccountBinding": json.RawMessage(binding), "termsOfServiceAgreed": true})
	c.Account = response.Location
	return err
}

// ChangeKey replaces the account's key.
func (c *Client) ChangeKey(ctx context.Context, key *ecdsa.PrivateKey) error {
	url := c.URL + "/key-change"
	content, err := json.Marshal(Object{"account": c.Account, "oldKey": jose.JSONWebKey{Key: c.Key.Public()}})
	if err != nil {
		return err
	}
	inner, err := sign(jose.SigningKey{Algorithm: jose.ES256, Key: key}, map[jose.HeaderKey]any{"url": url}, content)
	var payload Object
	if err == nil {
		err = json.Unmarshal(inner, &payload)
	}
	if err == nil {
		_, err = c.Post(ctx, url, payload)
	}
	if err == nil {
		c.Key = key
	}
	return err
}

// Order is an order and its URL.
type Order struct {
	URL, Status, Finalize, Certificate string
	Authorizations                     []string
}

func (c *Client) postOrder(ctx context.Context, url string, payload Object) (order Order, _ error) {
	response, err := c.Post(ctx, url, payload)
	if err == nil {
		err = json.Unmarshal(response.Body, &order)
	}
	order.URL = response.Location
	return order, err
}

// Order creates an order for DNS names and IP addresses.
func (c *Client) Order(ctx context.Context, names ...string) (Order, error) {
	var identifiers []Object
	for _, name := range names {
		kind := "dns"
		if net.ParseIP(name) != nil {
			kind = "ip"
		}
		identifiers = append(identifiers, Object{"type": kind, "value": name})
	}
	return c.postOrder(ctx, c.URL+"/new-order", Object{"identifiers": identifiers})
}

// Finalize sends a CSR in DER form, and returns the chain in PEM form.
func (c *Client) Finalize(ctx context.Context, order Order, csr []byte) ([]byte, error) {
	order, err := c.postOrder(ctx, order.Finalize, Object{"csr": base64.RawURLEncoding.EncodeToString(csr)})
	if err != nil {
		return nil, err
	}
	response, err := c.Post(ctx, order.Certificate, nil)
	return response.Body, err
}

// Obtain sends the requests with which other clients get a certificate.
func (c *Client) Obtain(ctx context.Context, csr []byte, names ...string) ([]byte, error) {
	order, err := c.Order(ctx, names...)
	if err != nil {
		return nil, err
	}
	for _, url := range order.Authorizations {
		if _, err := c.Post(ctx, url, nil); err != nil {
			return nil, err
		}
	}
	return c.Finalize(ctx, order, csr)
}
