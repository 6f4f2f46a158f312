package input

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestTimesAsTheConsolePrintsThem(t *testing.T) {
	now := time.Date(2027, 1, 5, 20, 30, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"5 Jan 14:03":                      "2027-01-05 14:03:00",
		"28 Dec 14:03:09":                  "2026-12-28 14:03:09",
		"20 Jan 14:03":                     "2027-01-20 14:03:00",
		"2 May 09:00":                      "2026-05-02 09:00:00",
		"5 jan 14:03:09 UTC":               "2027-01-05 14:03:09",
		"5 Jan":                            "2027-01-05 00:00:00",
		"29 Feb 2024 14:03:09":             "2024-02-29 14:03:09",
		"7 Jan 2027 14:03:09 (in 41 h)":    "2027-01-07 14:03:09",
		"2 Jan 2027 14:03:09 (3 days ago)": "2027-01-02 14:03:09",
		"14:03":                            "2027-01-05 14:03:00",
		"22:10":                            "2027-01-04 22:10:00",
		"just now":                         "2027-01-05 20:30:00",
		"5 min ago":                        "2027-01-05 20:25:00",
		"1d02h ago":                        "2027-01-04 18:30:00",
	} {
		if got, err := ParseTime(text, now, time.UTC); got.Format(time.DateTime) != want || err != nil {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}

	for _, text := range []string{"31 Feb 14:03", "29 Feb 14:03", "5 Jam 14:03", "5 Jan 24:03", "25:00", "5 Jan 27 14:03"} {
		_, err := ParseTime(text, now, time.UTC)
		refused(t, text, err, "is not a time")
	}
}

// A time that is acted on may have been typed in the operator's own zone.
func TestATimeOfTheConsoleNeedsItsZoneToBeActedOn(t *testing.T) {
	now := time.Date(2027, 1, 5, 20, 30, 0, 0, time.UTC)
	_, err := ParseTime("5 Jan 14:03", now, nil)
	refused(t, "no zone", err, `"5 Jan 14:03 UTC"`)

	got, err := ParseTime("5 Jan 14:03 UTC", now, nil)
	if got.Format(time.DateTime) != "2027-01-05 14:03:00" || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestADateWithoutItsYearIsReadBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 21))
	for range 5000 {
		now := time.Unix(1<<30+random.Int64N(1<<30), 0).UTC()
		at := now.Add(time.Duration(random.Int64N(800*24)-400*24) * time.Hour)
		if NeedsYear(at, now) {
			continue
		}

		text := at.Format("2 Jan 15:04:05")
		if got, err := ParseTime(text, now.Add(time.Hour), time.UTC); !got.Equal(at) || err != nil {
			t.Fatalf("%q on %s: got %s, %v", text, now, got, err)
		}
	}
}
