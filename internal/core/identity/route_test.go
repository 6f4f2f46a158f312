package identity

import (
	"bytes"
	"encoding/hex"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

type route map[string]string

func (r route) Header(name string) (any, bool) {
	text, ok := r[name]
	return text, ok
}

func TestOnlyThePartOfARouteThatIsTheTypeIsCompared(t *testing.T) {
	e := event{body: []byte(`{"order":7}`)}
	released := Prints{Fingerprint(nil), ContentPrint(e, true)}
	all := []string{wire.MetadataRoutingKey, wire.MetadataExchange, wire.RecordKey}

	for _, typeFrom := range all {
		with := func(differs string) route {
			r := route{all[0]: "a", all[1]: "a", all[2]: "a"}
			r[differs] = "b"
			return r
		}
		claim := func(r route) Prints {
			content := AppendRouteType(bytes.Clone(released.Content), r, "header:"+typeFrom)
			return Prints{released.Fingerprint, Origin{Source: 2}.Stamp(content)}
		}

		for _, differs := range all {
			want := Same
			if differs == typeFrom {
				want = OtherType
			}
			letter := Prints{released.Fingerprint, AppendRoute(bytes.Clone(released.Content), with(differs))}
			if got := Compare(claim(with("")), claim(with(differs))); got != want {
				t.Errorf("type in %s, other %s: %v, want %v", typeFrom, differs, got, want)
			}
			if got := Compare(claim(with("")), letter); got != want {
				t.Errorf("type in %s, letter with other %s: %v, want %v", typeFrom, differs, got, want)
			}
		}

		if got := Compare(claim(with("")), released); got != Same || OriginOf(claim(with("")).Content).Source != 2 {
			t.Errorf("type in %s: a print without the route is %v, or the origin is lost", typeFrom, got)
		}
	}
}

func TestTheStoredFormOfARouteStays(t *testing.T) {
	const a = "ca978112ca1bbdca"
	got := AppendRoute(nil, route{wire.MetadataRoutingKey: "a", wire.MetadataExchange: "a", wire.RecordKey: "a"})
	if hex.EncodeToString(got) != "0b"+a+"0c"+a+"0d"+a {
		t.Errorf("got %x", got)
	}
}
