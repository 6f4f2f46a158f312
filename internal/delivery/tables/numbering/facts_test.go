package numbering_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
)

func TestFactKeysKeepTheirReleasedBytes(t *testing.T) {
	long := strings.Repeat("x", 199)
	name := numbering.CounterNameKeys(255, long+"/")
	rules := numbering.Rules{Group: "json:/id", Number: "json:/n"}.Keys()

	for i, tt := range []struct{ got, want any }{
		{numbering.CounterKey("a"), "\x01counter/ca978112ca1bbdcafac231b39a23dc4d"},
		{numbering.FailedKey("a"), "\x01failed/ca978112ca1bbdcafac231b39a23dc4d"},
		{numbering.FormerKey("a"), "\x01former/ca978112ca1bbdcafac231b39a23dc4d"},
		{numbering.FirstKey, "\x01first"},
		{fmt.Sprintln(numbering.NamesPrefix.Range()), "\x01names/ \x01names0\n"},
		{strings.Join(rules, " "), "\x01rules/0000group=json%3A%2Fid&number=json%3A%2Fn"},
		{fmt.Sprint(numbering.ParseRules(rules)), "{json:/id json:/n} true"},
		{fmt.Sprint(numbering.ParseRules(nil)), "{ } false"},
		{strings.Join(name, " "), "\x01names/00000000000000ff/0000" + long + "% \x01names/00000000000000ff/00012F"},
		{fmt.Sprintln(numbering.ParseCounterName(name)), long + "/ true\n"},
	} {
		if tt.got != tt.want {
			t.Errorf("case %d: got %#v, want %#v", i, tt.got, tt.want)
		}
	}
}
