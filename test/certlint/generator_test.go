// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/rsa"
	"encoding/asn1"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// generator makes every choice from the seed. Key material and serial numbers are random, but do not affect the outcome.
type generator struct{ *rand.Rand }

func (g generator) chance(percent int) bool { return g.IntN(100) < percent }

func pick[T any](g generator, values ...T) T { return values[g.IntN(len(values))] }

func subset[T any](g generator, percent int, values ...T) []T {
	return slices.DeleteFunc(slices.Clone(values), func(T) bool { return !g.chance(percent) })
}

// must panics if err is not nil. Use it only for steps that cannot fail unless the test itself is wrong.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// keys returns four key sets, each with one key of every type. The first three sets are for CAs, and the last is for leaves.
var keys = sync.OnceValue(func() (levels [4][]crypto.Signer) {
	for i := range levels {
		levels[i] = []crypto.Signer{must(rsa.GenerateKey(cryptorand.Reader, 2048)), ed25519.NewKeyFromSeed(slices.Repeat([]byte{byte(i)}, ed25519.SeedSize))}
		for _, curve := range []elliptic.Curve{elliptic.P256(), elliptic.P384(), elliptic.P521()} {
			levels[i] = append(levels[i], must(ecdsa.GenerateKey(curve, cryptorand.Reader)))
		}
	}
	return levels
})

func oid(text string) asn1.ObjectIdentifier {
	var id asn1.ObjectIdentifier
	for arc := range strings.SplitSeq(text, ".") {
		id = append(id, must(strconv.Atoi(arc)))
	}
	return id
}

const tagSequence = 0x30

// tlv encodes a DER value with the given identifier octet.
func tlv(identifier byte, content ...[]byte) []byte {
	der := must(asn1.Marshal(slices.Concat(content...)))
	der[0] = identifier
	return der
}
