//go:build long

package keys

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestCollidingEventsRunOnceBesideTheRelease(t *testing.T) {
	url := testkit.NewPostgresDatabase(t)
	program := release.Build(t, release.Previous, "testdata/consumer")
	released := func(want string, all ...sent) {
		t.Helper()
		input, err := json.Marshal(all) //nolint:musttag // the fields have Go's names
		testkit.Must(t, err)

		cmd := exec.CommandContext(t.Context(), program, url, t.Name(), rule)
		cmd.Stdin = bytes.NewReader(input)
		cmd.Stderr = t.Output()
		got, err := cmd.Output()
		if err != nil || strings.Join(strings.Fields(string(got)), " ") != want {
			t.Fatalf("the release says %q, %v, want %s", got, err, want)
		}
	}
	released("ran", zipped("1", "2"))

	box, err := pginbox.Open(t.Context(), testinbox.Open(t, "postgres", url), pginbox.Config{Config: inbox.Config{Service: "shop"}})
	testkit.Must(t, err)
	r := newRig(t, box)

	typed := sent{"t", map[string]string{"event_id": "typed", "type": "paid"}, []byte("{}")}
	all := []sent{zipped("1", "2"), plain("2", "m"), zipped("3", "4"), plain("4", "n"), plain("6", "o"), zipped("5", "6"), typed}
	for _, s := range all {
		testkit.Must(t, r.send(s))
	}
	r.ran(6)

	released("duplicate duplicate duplicate duplicate duplicate duplicate duplicate", all...)
	byRelease := []sent{zipped("7", "8"), plain("8", "r"), plain("10", "s"), zipped("9", "10")}
	released("ran ran ran ran", byRelease...)

	for _, s := range slices.Concat(all, byRelease) {
		r.ran(0, r.send(s))
	}
}
