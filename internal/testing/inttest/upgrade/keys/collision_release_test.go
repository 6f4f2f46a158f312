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

func TestCollidingEventsRunOnceBesideTheReleases(t *testing.T) {
	url := testkit.NewPostgresDatabase(t)
	build := func(v release.Version) func(want string, all ...sent) {
		program := release.Build(t, v, "testdata/consumer")
		return func(want string, all ...sent) {
			t.Helper()
			input, err := json.Marshal(all) //nolint:musttag // the fields have Go's names
			testkit.Must(t, err)

			cmd := exec.CommandContext(t.Context(), program, url, t.Name(), rule)
			cmd.Stdin, cmd.Stderr = bytes.NewReader(input), t.Output()
			if got, err := cmd.Output(); err != nil || strings.Join(strings.Fields(string(got)), " ") != want {
				t.Fatalf("%s says %q, %v, want %s", v, got, err, want)
			}
		}
	}
	format2, format3, format4 := build(release.Format2), build(release.Format3), build(release.Format4)
	format3("ran", zipped("1", "2"))

	box, err := pginbox.Open(t.Context(), testinbox.Open(t, "postgres", url), pginbox.Config{Config: inbox.Config{Service: "shop"}})
	testkit.Must(t, err)
	r := newRig(t, box)

	typed := sent{"t", map[string]string{"event_id": "typed", "type": "paid"}, []byte("{}")}
	all := []sent{zipped("1", "2"), plain("2", "m"), zipped("3", "4"), plain("4", "n"), plain("6", "o"), zipped("5", "6"), typed}
	for _, s := range all {
		testkit.Must(t, r.send(s))
	}
	r.ran(6)

	format2("duplicate conflict duplicate conflict duplicate conflict duplicate", all...)
	format3("duplicate conflict duplicate conflict duplicate duplicate duplicate", all...)
	format3("duplicate duplicate", zipped("2", "p"), zipped("4", "q"))
	format4("duplicate duplicate duplicate duplicate duplicate duplicate duplicate", all...)

	byFormat4 := []sent{zipped("7", "8"), plain("8", "r"), plain("10", "s"), zipped("9", "10")}
	format4("ran ran ran ran", byFormat4...)

	format5 := build(release.Format5)
	format5("duplicate duplicate duplicate duplicate duplicate duplicate duplicate", all...)
	byFormat5 := []sent{zipped("11", "12"), plain("12", "u"), plain("14", "v"), zipped("13", "14")}
	format5("ran ran ran ran", byFormat5...)

	format6 := build(release.Format6)
	format6("duplicate duplicate duplicate duplicate duplicate duplicate duplicate", all...)
	byFormat6 := []sent{zipped("15", "16"), plain("16", "w"), plain("18", "x"), zipped("17", "18")}
	format6("ran ran ran ran", byFormat6...)

	format7 := build(release.Format7)
	format7("duplicate duplicate duplicate duplicate duplicate duplicate duplicate", all...)
	byFormat7 := []sent{zipped("19", "20"), plain("20", "y"), plain("22", "z"), zipped("21", "22")}
	format7("ran ran ran ran", byFormat7...)

	for _, s := range slices.Concat(all, byFormat4, byFormat5, byFormat6, byFormat7) {
		r.ran(0, r.send(s))
	}
}
