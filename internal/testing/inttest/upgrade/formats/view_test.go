package formats

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
)

// checkView wants the objects that the release showed, each with every field that it had then.
func (r recording) checkView(t *testing.T, s *shop.Shop) {
	t.Helper()
	r.compareView(t, format2.Open(t, s).View())
}

func (r recording) compareView(t *testing.T, now shop.View) {
	t.Helper()
	var then shop.View
	shop.Must(t, json.Unmarshal(r.file(t, ".view.json"), &then))
	if r.release == release1 {
		for name := range maps.Clone(then) {
			translate(then, name)
		}
	}

	for name, fields := range now {
		if then[name] == nil {
			t.Errorf("%s did not have %s: %v", r.release, name, fields)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(then)) {
		if now[name] == nil {
			t.Errorf("%s is lost: %v", name, then[name])
			continue
		}
		for field, was := range then[name] {
			is, ok := now[name][field]
			if !ok && slices.Contains(removed[strings.Fields(name)[0]], field) {
				continue
			}
			if strings.HasPrefix(name, "letter-action") && field == "Detail" && is != was {
				is = addedWords.ReplaceAllString(is, "")
			}
			if r.backdated && is != was { // the times of a stored message are binary, so they were not moved
				is = string(backdate([]byte(is)))
			}
			if !ok || is != was {
				t.Errorf("%s: %s is %q, was %q", name, field, is, was)
			}
		}
	}
}

// addedWords are not stored in the audit log: its reader adds the counts of a run, and the keys of letters.
var addedWords = regexp.MustCompile(`^(?:\d+ letters? (?:sent|resolved|parked)[,:] )+| \(\d+ is [^)]*\)`)

// removed has the recorded fields that the API no longer has, by the kind of their object.
var removed = map[string][]string{
	"consumer": {"HeldSince", "HeldBy", "HeldWhy"},
	"run":      {"Note.Who", "Note.Why", "Note.Stopped"},
	"position": {"KeepsSettled"},
	"lease":    {"KnowsOwners", "KnowsKeeping"},
}

// renamed has the fields of format 1 that have another name today.
var renamed = map[string]string{
	"HeldSince": "PausedSince", "HeldBy": "PausedBy", "HeldWhy": "PausedWhy",
	"Act": "Action", "Note.Who": "Who", "Note.Why": "Why",
}

// translate applies each difference that the migration from format 1 may make.
func translate(v shop.View, name string) {
	f := v[name]
	for from, to := range renamed {
		if value, ok := f[from]; ok {
			f[to] = value
			delete(f, from)
		}
	}

	switch strings.Fields(name)[0] {
	case "letter": // recomputed; checkDeaths compares them with those of a new letter
		delete(f, "Kind")
		delete(f, "Shape")
		if f["State"] == "resolved" && f["Redrives"] == "0" {
			f["Run"] = "" // it names only a run that sent the letter; the history has the others
		}
	case "action":
		if f["Action"] == "hold" {
			f["Action"] = "pause"
		}
		v["letter-"+name] = f // Letters.Actions lists those of the inboxes, too
	case "event":
		if f["What"] == "sending" {
			f["Text"] = "redrive " + f["N"] + ", " + f["Text"]
		}
		delete(f, "N")
	case "run": // not shown any more; checkRedrives resumes a run
		maps.DeleteFunc(f, func(field, _ string) bool {
			return strings.HasPrefix(field, "Config.") ||
				slices.Contains([]string{"Bound", "Note.Stopped", "Counts.Copies", "Counts.Held"}, field)
		})
	}
}
