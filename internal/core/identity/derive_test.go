package identity_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Consumers and providers store these values, so a release must not change them.
func TestDerivedIDsNeverChange(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{
		"order-7":                              "4b1126a9-cbbb-8626-8f27-261665ad9459",
		"019b5a3c-1d2e-7abc-8def-0123456789ab": "019b5a3c-1d2e-74d8-bc2f-8ac4073bb650",
	} {
		if got := identity.Derive(key, "event", "shop", "shipments", ""); got != want {
			t.Errorf("key %q: got %s, want %s", key, got, want)
		}
	}
}

func TestDerivedIDsDifferIfAnyPartDoes(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	word := func() string {
		pieces := []string{"", "a", " ", "61", "[", "]"}
		return pieces[random.IntN(len(pieces))] + pieces[random.IntN(len(pieces))]
	}

	seen := make(map[string][3]string)
	for range 5000 {
		input := [3]string{word(), word(), word()}
		id := identity.Derive(input[0], input[1], input[2])
		if other, known := seen[id]; known && other != input {
			t.Fatalf("%q and %q both give %s", input, other, id)
		}
		seen[id] = input

		if parsed, err := uuid.Parse(id); err != nil || parsed.Variant() != uuid.RFC4122 {
			t.Fatalf("%s is no UUID: %v", id, err)
		}
	}
}

func TestDerivedIDsKeepTheTimeOfTheirCause(t *testing.T) {
	t.Parallel()
	cause := uuid.Must(uuid.NewV7()).String()

	second := identity.Derive(identity.Derive(cause, "a"), "b")
	if !strings.HasPrefix(second, cause[:15]) || second == cause {
		t.Errorf("%s comes of %s", second, cause)
	}
}
