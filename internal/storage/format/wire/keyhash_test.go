package wire_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestTheHashOfAKeyIsItsSHA256(t *testing.T) {
	const want = "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	if got := wire.HashKey("abc"); got != want {
		t.Errorf("got %s", got)
	}
	if got := wire.HashKey("abc#redrive-a-1"); got != want+"#redrive-a-1" {
		t.Errorf("got %s", got)
	}
}

func TestACauseIsFoundInBothForms(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"ada@example.com", "7", " ", "&", "=", "é", "\n", "sha256:", "#redrive-", "a-1", strings.Repeat("x", 90)}
	for range 2000 {
		key := "k"
		for range random.IntN(5) {
			key += parts[random.IntN(len(parts))]
		}
		stored := wire.StoredKey(key)
		hashed := wire.HashKey(stored)
		if strings.Contains(hashed, "example.com") || wire.HashKey(hashed) != hashed {
			t.Fatalf("%q has the hash %q", key, hashed)
		}

		for _, sent := range []string{stored, hashed} {
			causes := wire.ParseLineage(wire.Lineage{{Consumer: "c", Key: sent}}.String())
			if len(causes.From(key)) != 1 || len(causes.From("other"+key)) != 0 || !wire.SameKey(sent, stored) {
				t.Fatalf("%q, sent as %q, is not recognised", key, sent)
			}
		}
	}
}
