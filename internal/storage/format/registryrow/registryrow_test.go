package registryrow_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
)

func TestFlagsKeepTheirReleasedBytes(t *testing.T) {
	for i, tt := range []struct{ got, want any }{
		{registryrow.KeyRule{Rule: "json:/id"}.String(), "json:/id"},
		{registryrow.ParseKeyRule("json:/id"), registryrow.KeyRule{Rule: "json:/id"}},
		{registryrow.KeyRule{Rule: "json:/id", MakesCalls: true}.String(), "call json:/id"},
		{registryrow.ParseKeyRule("call json:/id"), registryrow.KeyRule{Rule: "json:/id", MakesCalls: true}},
		{registryrow.Process{Name: "host/1"}.String(), "host/1"},
		{registryrow.ParseProcess("host/1"), registryrow.Process{Name: "host/1"}},
		{registryrow.Process{Name: "host/1", DerivesIDs: true}.String(), "host/1+KeepSent"},
		{registryrow.ParseProcess("host/1+KeepSent"), registryrow.Process{Name: "host/1", DerivesIDs: true}},
	} {
		if tt.got != tt.want {
			t.Errorf("case %d: got %#v, want %#v", i, tt.got, tt.want)
		}
	}
}
