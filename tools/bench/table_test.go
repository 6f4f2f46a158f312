package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEachRecommendedPathHasAHandWrittenPeerAtBothDistances(t *testing.T) {
	rows := chooseRows(regexp.MustCompile(tableRows()))
	for _, path := range recommendedPaths {
		names := []string{path.row + distant}
		if !strings.HasSuffix(path.row, concurrent) {
			names = append(names, path.row)
		}

		for _, name := range names {
			i := slices.IndexFunc(rows, func(row system) bool { return row.name == name })
			isPeer := func(peer string) bool { return peer != "" && rows[i].labelOf(peer) == path.peer }
			if i < 0 || !slices.ContainsFunc(rows[i].peers(), isPeer) {
				t.Errorf("there is no row %q with the peer %q", name, path.peer)
			}
		}
	}

	for _, row := range rows {
		peer := systemNamed(row.peer)
		if !peer.byHand() || peer.trip != row.trip || peer.store != row.store || peer.mySQL != row.mySQL {
			t.Errorf("%q is no peer of %q", peer.name, row.name)
		}
		if strings.Contains(row.name, concurrent) {
			if row.workers != 8 || peer.workers != 8 || row.oneLoop || peer.oneLoop {
				t.Errorf("%q or its peer does not handle 8 messages at once", row.name)
			}
		} else if row.trip > 0 && (!row.oneLoop || !peer.oneLoop) {
			t.Errorf("%q or its peer is concurrent", row.name)
		}
	}
}

func TestRivalsHaveTheConcurrencyAndLatencyOfTheirRow(t *testing.T) {
	for _, row := range systems {
		for _, name := range row.rivals {
			rival := systemNamed(name)
			if rival.trip != row.trip || rival.newWork("").concurrency() != row.newWork("").concurrency() {
				t.Errorf("%q has other settings than %q", name, row.name)
			}
		}
	}
}

func TestTheTableHasOnlyWhatWasMeasured(t *testing.T) {
	own := costs{elapsedTime: {4000, 4000}}
	peer := costs{elapsedTime: {5000, 5000}}
	var r report
	r.addRatios("pgx at 1 ms to by hand", own, peer)
	r.addCosts("pgx at 1 ms [checkout]", own)
	r.addCosts("pgx at 1 ms [by hand]", peer)

	r.addPeerTable()
	r.addCommitTable(systems, "")

	if len(r.Tables) != 1 {
		t.Fatalf("tables: %q", r.Tables)
	}
	lines := slices.Collect(strings.Lines(r.Tables[0]))
	const want = "| the README's program on pgx | 1.25 ± 0.00 | 250/200 |  |  |  |  |  |\n"
	if len(lines) != 3 || lines[2] != want {
		t.Errorf("table:\n%s", r.Tables[0])
	}
}
