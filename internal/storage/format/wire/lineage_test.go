package wire_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestALongLineageKeepsBothEnds(t *testing.T) {
	var all, got wire.Lineage
	for i := range 40 {
		c := wire.Cause{Consumer: "a=b", Key: fmt.Sprint("k & %é=", i)}
		headers := map[string]string{
			wire.HeaderCausePath: got.String(), wire.HeaderCauseConsumer: c.Consumer, wire.HeaderCauseKey: c.Key,
		}
		all, got = append(all, c), wire.LineageOf(func(name string) string { return headers[name] })

		want := all
		if len(all) > 16 {
			want = slices.Concat(all[:8], wire.Lineage{{}}, all[len(all)-7:])
		}
		if !slices.Equal(got, want) {
			t.Fatalf("after %d steps: %v, want %v", i+1, got, want)
		}
	}
}

func TestALineageSkipsMalformedCauses(t *testing.T) {
	if got := wire.ParseLineage("=&x&a=%zz&a=%00&a=" + strings.Repeat("k", 201) + "&b=k").String(); got != "b=k" {
		t.Errorf("got %q", got)
	}
}

func TestTheHeaderOfALineageHasALimitInBytes(t *testing.T) {
	for _, c := range []struct{ keyBytes, first, latest int }{{55, 8, 7}, {120, 4, 3}, {200, 2, 2}} {
		var all, got wire.Lineage
		for i := range 40 {
			cause := wire.Cause{Consumer: "stock", Key: fmt.Sprintf("%0*d", c.keyBytes, i)}
			all = append(all, cause)
			got = wire.ParseLineage(append(got, cause).Header())
			if n := len(got.String()); n > 1000 {
				t.Fatalf("keys of %d bytes: %d bytes after %d steps", c.keyBytes, n, i+1)
			}
		}

		gap := slices.Index(got, wire.Cause{})
		first, latest := got[:gap], got[gap+1:]
		if !slices.Equal(first, all[:c.first]) || !slices.Equal(latest, all[len(all)-c.latest:]) {
			t.Errorf("keys of %d bytes: %d first and %d latest causes: %v", c.keyBytes, len(first), len(latest), got)
		}
	}
}

func TestTheLongestFirstCauseStaysInTheHeader(t *testing.T) {
	longest := wire.Cause{Consumer: strings.Repeat("/", 100), Key: strings.Repeat("/", 200)}
	stored := slices.Repeat(wire.Lineage{longest}, 16).String() // as an older release wrote it

	l := wire.ParseLineage(stored)
	if got := wire.ParseLineage(l.Header()); len(l) != 16 || !slices.Equal(got, wire.Lineage{longest, {}}) {
		t.Errorf("%d causes were read, and %v written", len(l), got)
	}
}
