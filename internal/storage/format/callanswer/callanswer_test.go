package callanswer

import (
	"testing"
	"time"
)

func TestAJournalWithTheFormerFieldFencedIsRead(t *testing.T) {
	got, ok := ReadJournal([]byte(`{"key":"k","requests":2,"fenced":true,"keyed":true}`), "k")
	if !ok || !got.Equal(Journal{Key: "k", Requests: 2, Keyed: true}) {
		t.Errorf("read %+v, %t", got, ok)
	}
}

func TestJournalKeepsItsReleasedBytes(t *testing.T) {
	const full = `{"key":"k","requests":2,"remembers":1000000000,"searchable":true,"keyed":true,` +
		`"read":true,"unkeyed":true,"doubted":true,"unrecorded":true,"partial":true,"steps":["s"],"idle":true,` +
		`"refused":true,"unfound":true,"restore":7,"forgotten":true,` +
		`"sent":[{"key":"a","header":"h","step":"s","endpoint":"e","digest":"d","declared":true},` +
		`{"key":"","header":"","step":"","endpoint":"","digest":""}]}`

	for stored, j := range map[string]Journal{
		`{"key":"k","requests":0}`:                               {Key: "k"},
		`{"key":"k","requests":0,"unkeyed":true,"changed":true}`: {Key: "k", Changed: true},
		full: {
			Key: "k", Requests: 2, Remembers: time.Second, Searchable: true, Keyed: true,
			Read: true, Unkeyed: true, Doubted: true, Unrecorded: true, Partial: true, Steps: []string{"s"}, Idle: true,
			Refused: true, Unfound: true, Restore: 7, Forgotten: true,
			Sent: []SentKey{{Key: "a", Header: "h", Step: "s", Endpoint: "e", Digest: "d", Declared: true}, {}},
		},
	} {
		if got := string(j.Encode()); got != stored {
			t.Errorf("wrote %s, want %s", got, stored)
		}
		if got, ok := ReadJournal([]byte(stored), "k"); !ok || !got.Equal(j) {
			t.Errorf("read %s as %+v, %t", stored, got, ok)
		}
	}
}

func TestChangedRequestDoesNotHideAnUnknownKey(t *testing.T) {
	got := Journal{Key: "k", Changed: true, Unkeyed: true}.Encode()
	if string(got) != `{"key":"k","requests":0,"unkeyed":true}` {
		t.Errorf("wrote %s", got)
	}
}

func TestOtherAnswersAreNoJournal(t *testing.T) {
	for _, answer := range []string{"", "order-1", `{"paid":true}`, `{"key":"earlier","idle":true}`} {
		if j, ok := ReadJournal([]byte(answer), "k"); ok || !j.Equal(Journal{}) {
			t.Errorf("read %q as %+v, %t", answer, j, ok)
		}
	}
}

func TestPointerKeepsItsReleasedBytes(t *testing.T) {
	p := Pointer{Alias: "order-1"}
	if got := string(p.Encode()); got != "order-1" {
		t.Errorf("wrote %q", got)
	}
	if got, ok := ReadPointer([]byte("order-1"), "alias"); !ok || got != p {
		t.Errorf("read %+v, %t", got, ok)
	}

	for callKey, answer := range map[string]string{"k": "order-1", "alias": ""} {
		if _, ok := ReadPointer([]byte(answer), callKey); ok {
			t.Errorf("call_key %q with answer %q is read as a pointer", callKey, answer)
		}
	}
}
