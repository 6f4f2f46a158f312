package offsets

import (
	"strings"
	"testing"
)

const pinnedSettled = `{"version":7,"next":100,"until":900,"epoch":3,"millis":1700000000000,"open":[0,1,49],` +
	`"keys":{"ca978112ca1bbdca":200}}`

func TestTheBytesOfSettled(t *testing.T) {
	s := &Settled{
		Until: 900, Open: []int64{100, 101, 150}, Keys: map[KeyHash]int64{HashKey("a"): 200},
		Newest: Stamp{Epoch: 3, Millis: 1700000000000},
	}

	if got := formatSettled(s, 7, 100).String; got != pinnedSettled {
		t.Errorf("wrote %s", got)
	}
	if got := parseSettled(pinnedSettled, 7, 100); !got.Equal(s) {
		t.Errorf("read %+v", got)
	}
	if got := formatSettled(s, 7, 900); got.Valid {
		t.Errorf("a position that has passed all records wrote %s", got.String)
	}

	moved := parseSettled(formatSettled(s, 8, 120).String, 8, 120)
	if !moved.Has(149, "b", s.Newest) || moved.Has(150, "b", s.Newest) {
		t.Errorf("a later position read %+v", moved)
	}
}

func TestADoubtfulSettledIsVoid(t *testing.T) {
	for old, changed := range map[string]string{
		`"version":7`: `"version":6`,
		`"next":100`:  `"next":99`,
		`"keys"`:      `"unknown"`,
		`,1,`:         `,-1,`,
		`49`:          `9223372036854775807`,
		`}}`:          ``,
	} {
		text := strings.Replace(pinnedSettled, old, changed, 1)
		if got := parseSettled(text, 7, 100); got != nil {
			t.Errorf("%s was read as %+v", text, got)
		}
	}
}
