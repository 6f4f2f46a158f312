package dead

import (
	"encoding/hex"
	"os"
	"reflect"
	"strings"
	"testing"
)

// The file is what the encoder of format 1 made of every().
func TestUpgradeReadsEveryHeaderType(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/format1.hex")
	if err != nil {
		t.Fatal(err)
	}

	old, _ := hex.DecodeString(strings.TrimSpace(string(text)))
	if got := DecodeFormat1(old); !reflect.DeepEqual(got, every()) {
		t.Errorf("got %#v", got)
	}

	for n := range old {
		if DecodeFormat1(old[:n]) != nil {
			t.Errorf("the first %d bytes were read as a whole envelope", n)
		}
	}
	if converted, _ := Encode(every()); DecodeFormat1(converted) != nil {
		t.Error("format 2 was read as format 1")
	}
}
