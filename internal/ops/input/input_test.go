package input

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func refused(t *testing.T, input string, err error, words string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		t.Errorf("%.40q: got error %v, want one with %q", input, err, words)
	}
}

func TestDurationsAsPeopleTypeThem(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{
		"0": 0, "3m": 3 * time.Minute, "90d": 90 * day, " 90d\u00a0\r\n": 90 * day, "2w": 14 * day, //nolint:gocritic // the spaces are the input
		".5d": day / 2, "1d00h": day, "-1d12h": -36 * time.Hour, "106751d": 106751 * day,
	} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}

	for _, text := range []string{
		"", "30", "1,5d", "1 000d", "1h30", "3 hari", "2 weeks", "3M", "3 months", "1y", "106752d", "106751d1d", "1.0E+3",
	} {
		_, err := ParseDuration(text)
		refused(t, text, err, "as in 30d")
	}
}

func TestTimesAsPeopleTypeThem(t *testing.T) {
	want := time.Date(2026, 12, 24, 0, 0, 0, 0, time.UTC)
	now := want.Add(2 * time.Hour)
	for _, text := range []string{
		"2026-12-24", "2026-12-24T00:00", "2026-12-24 0:00 UTC", "2026-12-24 07:00:00,000+07", "2h ago",
		"2026-12-24 00:00", "2026-12-24 00:00:00", "2026-12-24T07:00:00+0700", "2026-12-24 07:00+07:00",
	} {
		if got, err := ParseTime(text, now, time.UTC); !got.Equal(want) || err != nil {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
	}

	for _, text := range []string{
		"", "01/02/2026", "2026-02-30Z", "2026-12-24 07:00 CST", "2026-12-24 07:00:00 CST", "2026-12-24-03:00", "3M ago",
		"-2h ago", "1798070400", "1798070400000", "46380", "46380.5", "20261224", "0001-01-01T00:00:00Z",
	} {
		_, err := ParseTime(text, now, time.UTC)
		refused(t, text, err, "is not a time")
	}
	_, err := ParseTime("2026-12-24 03:00", now, nil)
	refused(t, "no zone", err, "no time zone")
}

func TestPrintedValuesAreReadBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		at := time.Unix(random.Int64N(1<<32), 0).In(time.FixedZone("WIB", (random.IntN(96)-48)*900))
		for _, text := range []string{at.String(), at.Format(time.RFC3339), at.UTC().Format(time.DateTime + "Z")} {
			if got, err := ParseTime(text, time.Time{}, nil); !got.Equal(at) || err != nil {
				t.Fatalf("%q: got %s, %v", text, got, err)
			}
		}

		d := time.Duration(random.Int64())
		text := fmt.Sprintf("%dd%s", d/(24*time.Hour), d%(24*time.Hour))
		if got, err := ParseDuration(text); got != d || err != nil {
			t.Fatalf("%q: got %s, %v", text, got, err)
		}
	}
}

func TestBodiesAsPeopleSaveThem(t *testing.T) {
	for saved, want := range map[string]string{
		"\ufeff{\"a\": 1.0}\r\n": "{\"a\": 1.0}\r\n", "\xff\xfe{\x00}\x00": "{}", "\x00{\x00}": "{}", "\ufeff": "",
		"label\n": "label\n", "\x08\x00\x10\x00": "\x08\x00\x10\x00", "\x1f\x8b\x08\x00": "\x1f\x8b\x08\x00",
	} {
		if got, err := ParseBody([]byte(saved)); string(got) != want || got == nil || err != nil {
			t.Errorf("%q: got %q, %v", saved, got, err)
		}
	}

	for saved, words := range map[string]string{
		"{\n\"a\": 1,\n}": "line 3", "{“a”: 1}": "line 1", "[\"caf\xe9\"]": "UTF-8", "'{}'": "JSON", "\u200b{}": "JSON",
		"// exported\n{}": "line 1",
		"\ufefflabel":     "byte order mark", "\xff\xfe{": "byte order mark", strings.Repeat("[", 10_001): "depth",
	} {
		_, err := ParseBody([]byte(saved))
		refused(t, saved, err, words)
	}
}

func TestEndlessInputIsRefused(t *testing.T) {
	if _, err := ReadFile("-", rand.NewChaCha8([32]byte{})); !errors.Is(err, errFileTooLarge) {
		t.Errorf("got %v", err)
	}
}
