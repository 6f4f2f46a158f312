package identity

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

type scannedEvent struct {
	event

	scan Scan
}

func (e *scannedEvent) KeptScan() *Scan { return &e.scan }

// membersNamed reads an object with encoding/json.
func membersNamed(object []byte, name string) (values []json.RawMessage) {
	d := json.NewDecoder(bytes.NewReader(object))
	for first, _ := d.Token(); first == json.Delim('{') && d.More(); {
		token, _ := d.Token()
		var value json.RawMessage
		_ = d.Decode(&value)
		if token == name {
			values = append(values, value)
		}
	}
	return values
}

func TestOnePassFindsTheSameKeysAndPrints(t *testing.T) {
	bodies := slices.Collect(damaged())
	for _, text := range []string{"", "7", "{}", `[{"id":1}]`, ` { "id" : 1 , "a" : [ 2 , 3 ] } `, `{"id":1,"\u0069d":2}`} {
		bodies = append(bodies, []byte(text))
	}

	scanned := 0
	for _, body := range bodies {
		e := &scannedEvent{event: event{body: body}}
		scan := ScanJSON(e)
		if !bytes.Equal(ContentPrint(e, false), ContentPrint(&e.event, false)) {
			t.Fatalf("%q has another content print after its scan", body)
		}
		if scan == nil {
			continue
		}

		scanned++
		if !json.Valid(body) || !utf8.Valid(body) {
			t.Fatalf("%q passes for standard JSON", body)
		}
		id, why := scan.Find(body, []string{"id"})
		if want := membersNamed(body, "id"); (why == "") != (len(want) == 1) || why == "" && !bytes.Equal(id, want[0]) {
			t.Fatalf("%q has the id %q (%s), want %q", body, id, why, want)
		}
		for _, path := range [][]string{nil, {"id"}, {"0", "id"}, {"a", "1"}, {"b", "2", "id"}} {
			got, why := scan.Find(body, path)
			if want, wantWhy := Find(body, path); !bytes.Equal(got, want) || why != wantWhy {
				t.Fatalf("%q at %q is %q (%s), want %q (%s)", body, path, got, why, want, wantWhy)
			}
		}
	}
	if scanned < len(bodies)/10 {
		t.Errorf("only %d of %d bodies took one pass", scanned, len(bodies))
	}
}

func BenchmarkKeyAndContent(b *testing.B) {
	line := `{"sku":"SKU-12345","name":"Green tea, loose leaves, 500 g","quantity":2,"price":64.95,"gift":false}`
	e := event{body: []byte(`{"id":"o-1","n":17,"items":[` + strings.Repeat(line+",", 9) + line + `]}`)}
	path := []string{"id"}

	b.Run("apart", func(b *testing.B) {
		for b.Loop() {
			text, _ := JSON(e.body)
			Find(text, path)
			ContentPrint(&e, false)
		}
	})
	b.Run("one pass", func(b *testing.B) {
		for b.Loop() {
			m := &scannedEvent{event: e}
			ScanJSON(m).Find(e.body, path)
			ContentPrint(m, false)
		}
	})
}
