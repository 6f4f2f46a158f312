package redriverow

import (
	"testing"
	"time"
)

func TestOwnersKeepTheirReleasedBytes(t *testing.T) {
	for stored, owner := range map[string]Owner{
		"ABC":         {Process: "ABC"},
		"redrive:":    {Delegated: true},
		"redrive:ABC": {Delegated: true, Process: "ABC"},
	} {
		if owner.Encode() != stored || owner.Offered() != (stored == "redrive:") {
			t.Errorf("%+v is %q, want %q; offered: %t", owner, owner.Encode(), stored, owner.Offered())
		}
	}
}

func TestSendingNotesKeepTheirReleasedBytes(t *testing.T) {
	const stored = "verdict: unknown, under key sekali-letter:12.3000000"
	key := OwnKey(12, time.Unix(3, 0))
	for given, want := range map[string]string{key: stored, "": "verdict: unknown"} {
		if got := SendingNote("unknown", given); got != want {
			t.Errorf("wrote %q, want %q", got, want)
		}
	}

	for letter, want := range map[int64]string{12: key, 1: ""} {
		if got, ok := ReadOwnKey(stored, letter); got != want || ok != (want != "") {
			t.Errorf("letter %d: read %q, %t", letter, got, ok)
		}
	}
}
