package releases

import (
	"encoding/json"
	"slices"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Instances of different versions of Sekali read each other's rows.
func TestTheStoredFormOfAReleaseStays(t *testing.T) {
	const stored = `{"queues":{"orders":{"any type":"a1","tombstones":"-","topic sales":"-","type paid":"b2"}},"lineage":["old"]}`
	own := release{
		Queues:  map[string]Handlers{"orders": {AnyType: "a1", Type("paid"): "b2", Tombstones: NoShape, Topic("sales"): NoShape}},
		Lineage: []string{"old"},
	}

	if text, err := json.Marshal(own); err != nil || string(text) != stored {
		t.Errorf("it is stored as %s (%v), want %s", text, err, stored)
	}
	read := decode([]history.SeenRelease{{Release: history.Release{Handlers: []byte(stored)}}})
	if got, want := digestOf(read[0].Queues), "d7abea2179625177"; got != want {
		t.Errorf("its digest is %s, want %s", got, want)
	}
}

func TestALineageHasTheLatestReleasesInTheOrderOfTheirFirstStarts(t *testing.T) {
	var last other
	start := func(digest string) []string {
		var known []other
		if last.Lineage != nil {
			known = []other{last}
		}
		last.Lineage = lineageOf(digest, known)
		last.seen.Digest = digest
		return last.Lineage
	}

	start("a")
	start("b")
	start("a")
	if got := start("c"); !slices.Equal(got, []string{"a", "b", "c"}) {
		t.Errorf("after a rollback and another deploy, the lineage is %q", got)
	}

	for n := range maxLineage {
		start(strconv.Itoa(n))
	}
	if len(last.Lineage) != maxLineage || !startedBefore(last.Lineage, "0", "1") || startedBefore(last.Lineage, "c", "1") {
		t.Errorf("after many deploys, the lineage is %q", last.Lineage)
	}
}
