package input

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestIDsAsPeopleTypeThem(t *testing.T) {
	for text, want := range map[string]string{ // "~" marks an ID of a range
		"7": "7", "+007": "7", "1,2": "1 2", "1, 2;3,": "1 2 3", "\ufeff1\r\n2\r\n": "1 2", `"1","2"`: "1 2", "1001,1002": "1001 1002",
		"101\r\n102": "101 102", "101;102": "101 102", "5,17,230": "5 17 230", "7\u00a0 8": "7 8",
		"1-3": "~1 ~2 ~3", "1–2": "~1 ~2", "1..2": "~1 ~2", "1-3,2": "~1 2 ~3", "o1-o2": "~o1 ~o2",
		"mail:1-2": "~mail:1 ~mail:2", "eu-1:o1-eu-1:o2": "~eu-1:o1 ~eu-1:o2", "mail:1,shop:1": "mail:1 shop:1",
		"9223372036854775806-9223372036854775807": "~9223372036854775806 ~9223372036854775807",
	} {
		ids, err := ParseIDs(text)
		var got []string
		for _, id := range ids {
			if id.InRange {
				id.Text = "~" + id.Text
			}
			got = append(got, id.Text)
		}
		if strings.Join(got, " ") != want || err != nil {
			t.Errorf("%q: got %q, %v; want %s", text, got, err, want)
		}
	}

	for text, words := range map[string]string{
		"x": "not an ID", "0": "not an ID", "-1": "not an ID", "1-": "not an ID", ",": "not an ID", ":1": "not an ID", "1.0": "not an ID",
		"1-1001": "1000 IDs", "1-600,1001-1600": "1000 IDs", "1-9223372036854775807": "1000 IDs", "1-99999999999999999999": "1000 IDs",
		"4711-13": "lower ID first", "mail:1-shop:3": "different tables", "1-o3": "different tables",
		"mail:1,2": "as in mail:2", "1,234": "write 1234 for one",
	} {
		_, err := ParseIDs(text)
		refused(t, text, err, words)
	}

	if ids, err := ParseIDs("1-1000"); len(ids) != MaxRange {
		t.Errorf("the longest range has %d IDs: %v", len(ids), err)
	}
}

func TestAnIDWithThousandsSeparatorsIsNeverSeveralIDs(t *testing.T) {
	for _, text := range []string{
		"1,234", "101,102", "1,234,567", "mail:1,234", "1,001-1,005", "7;1,234", "1,234 1,235", `"1,234","1,235"`, "1 234",
	} {
		_, err := ParseIDs(text)
		refused(t, text, err, "one ID or several")
	}
	for _, text := range []string{"1\u00a0234", "1\u202f234", "1.234", "1'234", "1.0E+3", "1,0E+3", "1234,00"} {
		_, err := ParseIDs(text)
		refused(t, text, err, "not an ID")
	}
}

func TestStrayCharactersAreShown(t *testing.T) {
	for typed, shown := range map[string]string{
		"order-17\r": `"order-17\r"`, "\ufefforder-17": `\ufeff`, "order-17\u00a0": `\u00a0`, "order\u200b-17": `\u200b`,
		"\u200eorder-17": `\u200e`, "\x20order-17": "a space", "order-17,": "separator", `"order-17"`: "quotation mark",
		"“order-17”": "quotation mark", "'order-17'\r": `\r`,
	} {
		if got := OddName("--key", typed); !strings.Contains(got, shown) || Clean(typed) != "order-17" {
			t.Errorf("%q: got %q and the plain key %q, want %q", typed, got, Clean(typed), shown)
		}
	}

	for _, typed := range []string{"order-17", "two words", "pesanan-ü-\u6ce8\u6587", "o'neil", "a,b"} {
		if got := OddName("--key", typed); got != "" {
			t.Errorf("%q: got %q", typed, got)
		}
	}
	if got := OddName("--key", "cafe\u0301"); !strings.Contains(got, `\u0301`) {
		t.Errorf("a separate accent: got %q", got)
	}
	if OddText("--text", `"id" `) != "" || !strings.Contains(OddText("--text", "\xff\xfeo"), `\xff\xfe`) {
		t.Error("in a text, only invisible characters are unusual")
	}
}

func TestSwappedLettersAreOneSlip(t *testing.T) {
	if !IsTypo("piad", []string{"paid"}) || IsTypo("mail", []string{"paid"}) {
		t.Error("in a short name, a swap is a typo, and two wrong letters are another name")
	}
}

func TestChoicesSuggestTheNearestName(t *testing.T) {
	known := []string{"stock", "mail", "stock", ""}
	for typed, want := range map[string]string{
		"stok": `mail, stock. Did you mean "stock"?`, "MAIL\r": `mail, stock. Did you mean "mail"?`,
		"stock.dlq": `mail, stock. Did you mean "stock"?`, "billing": "mail, stock",
	} {
		if got := Choices(typed, known); got != want {
			t.Errorf("%q: got %s, want %s", typed, got, want)
		}
	}

	for i := range 40 {
		known = append(known, fmt.Sprint("queue-", i))
	}
	if got := Choices("stok", known); !strings.HasSuffix(got, `stock, and 32 more. Did you mean "stock"?`) {
		t.Errorf("of many names: got %s", got)
	}
}

func TestOnlySearchesTakeDurationsAndDaysAsTimes(t *testing.T) {
	now := time.Date(2027, 1, 1, 2, 0, 0, 0, time.UTC)
	for text, before := range map[string]time.Duration{
		"1h": time.Hour, "2d": 48 * time.Hour,
		"today": 2 * time.Hour, "Yesterday": 26 * time.Hour, "yesterday 14:00": 12 * time.Hour,
	} {
		if got, err := ParseTime(text, now, time.UTC); now.Sub(got) != before || err != nil {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
		_, err := ParseTime(text, now, nil)
		refused(t, text, err, ` ago"`)
	}

	for _, text := range []string{"+1h", "-1h", "in 1h", "tomorrow", "0", "1"} {
		_, err := ParseTime(text, now, time.UTC)
		refused(t, text, err, "not a time")
	}
}
