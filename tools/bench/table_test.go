package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEachRecommendedPathHasAHandWrittenPeerAtBothDistances(t *testing.T) {
	rows := chooseRows(regexp.MustCompile(tableRows()))
	if len(rows) != 2*len(recommendedPaths) {
		t.Fatalf("%d rows for %d paths", len(rows), len(recommendedPaths))
	}

	for _, row := range rows {
		peer := systemNamed(row.peer)
		if !peer.byHand() || peer.trip != row.trip || peer.store != row.store || peer.mySQL != row.mySQL {
			t.Errorf("%q is no peer of %q", peer.name, row.name)
		}
		if row.trip > 0 && (!row.oneLoop || !peer.oneLoop) {
			t.Errorf("%q or its peer is concurrent", row.name)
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
	const want = "| the same on pgx | 1.25 ± 0.00 | 250/200 |  |  |  |  |  |\n"
	if len(lines) != 3 || lines[2] != want {
		t.Errorf("table:\n%s", r.Tables[0])
	}
}
