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
