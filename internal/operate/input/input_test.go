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
		"0": 0, "3m": 3 * time.Minute, "90d": 90 * day, " 90\u00a0Days\r\n": 90 * day, "2 weeks": 14 * day,
		".5d": day / 2, "1d00h": day, "1 day, 12 hours": 36 * time.Hour, "-1d12h": -36 * time.Hour, "24H": day,
	} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}

	for text, words := range map[string]string{
		"": "30d", "30": "30d", "1,5d": "30d", "1 000d": "30d", "1h30": "30d", "3 hari": "not a unit",
		"3M": "minutes or months", "3 months": "90d", "1y": "365d", "106752d": "longest", "106751d1d": "longest",
	} {
		_, err := ParseDuration(text)
		refused(t, text, err, words)
	}
}

func TestTimesAsPeopleTypeThem(t *testing.T) {
	want := time.Date(2026, 12, 24, 0, 0, 0, 0, time.UTC)
	now := want.Add(2 * time.Hour)
	for _, text := range []string{
		"2026-12-24", "2026-12-24T00:00", "2026/12/24 0:00 utc", "2026-12-24 07:00:00,000+07", "2 hours ago",
	} {
		if got, err := ParseTime(text, now, time.UTC); !got.Equal(want) || err != nil {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
	}

	for _, text := range []string{"", "01/02/2026", "2026-02-30Z", "2026-12-24 07:00 CST", "2026-12-24-03:00", "3M ago"} {
		_, err := ParseTime(text, now, time.UTC)
		refused(t, text, err, "is not a time")
	}
	_, err := ParseTime("2026-12-24 03:00", now, nil)
	refused(t, "no zone", err, "add Z")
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
