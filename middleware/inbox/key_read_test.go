package inbox

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

func (m keyMsg) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(m.headers, want, match)
}

// compressions returns a body as it is, and as gzip, zlib and raw deflate.
func compressions(body string) []string {
	var to [3]bytes.Buffer
	raw, _ := flate.NewWriter(&to[2], flate.DefaultCompression)
	for _, w := range []io.WriteCloser{gzip.NewWriter(&to[0]), zlib.NewWriter(&to[1]), raw} {
		_, _ = io.WriteString(w, body)
		_ = w.Close()
	}
	return []string{body, to[0].String(), to[1].String(), to[2].String()}
}

func textEncodings(text string) (all []string) {
	for _, text := range []string{text, "\ufeff" + text} {
		little, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(text)))
		big, _ := binary.Append(nil, binary.BigEndian, utf16.Encode([]rune(text)))
		all = append(all, text, string(little), string(big))
	}
	return all
}

// readBoth returns the key of m, and checks that the key of earlier releases is claimed, too.
func readBoth(t *testing.T, m keyMsg) (string, error) {
	t.Helper()
	rule := mustParse(t, "header:event_id, cloudevents, json:/order/id, message-id")
	m.id = "m"

	found, err := ReadKey(rule, m)
	if old, _ := rule.Of(m); err == nil && old != found.Key && old != found.Alias {
		t.Fatalf("%q: %+v lacks the released key %q", m, found, old)
	}
	return found.Key, err
}

func TestEveryFormOfAValueIsItsKey(t *testing.T) {
	random := rand.New(rand.NewPCG(27, 1))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	check := func(want string, m keyMsg) {
		t.Helper()
		if got, err := readBoth(t, m); got != want {
			t.Fatalf("%q: key %q, %v, want %q", m, got, err, want)
		}
	}

	for range 100 {
		n := 1 + random.Int64N(1<<random.IntN(53))
		id := strconv.FormatInt(n, 10)
		for _, v := range []any{n, float64(n), id, []byte(id)} {
			check(id, keyMsg{headers: map[string]any{pick("event_id", "EVENT_ID", "Event_Id"): v}})
			prefix := pick("", "ce-", "Ce-", "CE_", "cloudEvents:", "cloudevents_")
			check("/s|"+id, keyMsg{headers: map[string]any{prefix + "specversion": "1.0", prefix + "source": "/s", prefix + "id": v}})
		}

		id += pick("", "00000001") // beyond a double
		body := fmt.Sprintf(`{"total": %s, "source":"NaNé😀","id":%[2]s,"order":{"id":%[2]s}}`,
			pick("1", "NaN", "Infinity", "-Infinity"), pick(id, `"`+id+`"`, id+".0", id+"0E-1"))
		for _, body := range compressions(pick(textEncodings(body)...)) {
			check(id, keyMsg{body: body, headers: map[string]any{"source": "web", "id": "no CloudEvent"}})
			headers := map[string]any{pick("content-type", "CONTENT-TYPE"): "application/cloudevents+json; charset=utf-8"}
			check("NaNé😀|"+id, keyMsg{body: body, headers: headers})
		}
	}
}

func TestAnUnreadableSourceIsNotAbsent(t *testing.T) {
	for want, m := range map[string]keyMsg{
		"at byte 18":       {body: `{"order":{"id":1,}}`},
		"at byte 4":        {body: `[1NaN]`},
		"name twice":       {body: `{"order":{"id":1,"id":2}}`},
		"broken UTF-8":     {body: "{\"order\":{\"id\":\"\xe9\"}}"},
		"surrogate":        {body: "\xff\xfe{\x00\x00\xd8"},
		"decompress":       {body: compressions(`{"order":{"id":1}}`)[1][:20]},
		"10000 levels":     {body: strings.Repeat("[", identity.MaxDepth+1)},
		"NaN":              {body: `{"order":{"id":NaN}}`},
		"an array":         {body: `{"order":{"id":[1]}}`},
		"header:eventId":   {headers: map[string]any{"eventId": "7"}},
		"holds a":          {headers: map[string]any{"event_id": []any{7}}},
		"ce-source":        {headers: map[string]any{"ce-id": "7"}},
		"source in the":    {headers: map[string]any{"content-type": "application/cloudevents+json"}, body: `{"id":"7"}`},
		"different values": {headers: map[string]any{"EVENT_ID": 1, "Event_Id": 2}},
	} {
		if key, err := readBoth(t, m); !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), want) {
			t.Errorf("key %q, %v, want an error with %q", key, err, want)
		}
	}

	found, err := ReadKey(mustParse(t, "json:/order/id, message-id"), keyMsg{id: "m", body: "<order/>"})
	if found.Key != "m" || found.Warning == "" {
		t.Errorf("another format: %+v, %v, want the message ID and a warning", found, err)
	}
}

func TestAGzipBombIsRefusedInBoundedMemory(t *testing.T) {
	rule := mustParse(t, "json:/id, message-id")
	bomb := keyMsg{id: "m", body: strings.Repeat(compressions(strings.Repeat(" ", 1<<20))[1], 10<<10)} // 10 GiB

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := ReadKey(rule, bomb)
	runtime.ReadMemStats(&after)

	if used := (after.TotalAlloc - before.TotalAlloc) >> 20; !errors.Is(err, identity.ErrTooLarge) || used > 128 {
		t.Errorf("got %v after allocating %d MiB", err, used)
	}
}

func FuzzReadKey(f *testing.F) {
	for _, text := range textEncodings(`{"a":[NaN,-Infinity],"source":"\u00e9","id":1,"order":{"id":1.0e2}}`) {
		for _, body := range compressions(text) {
			f.Add(body, "Content-type", "application/cloudevents+json")
			f.Add(body, "x-event-id", "1")
		}
	}

	f.Fuzz(func(t *testing.T, body, name, value string) {
		key, err := readBoth(t, keyMsg{body: body, headers: map[string]any{name: value}})
		if isBlank(key) != errors.Is(err, ErrUnreadable) {
			t.Errorf("key %q, %v", key, err)
		}
	})
}

func BenchmarkReadKey(b *testing.B) {
	byBody, _ := ParseKey("json:/order/id")
	for name, rule := range map[string]Key{"event_id": DefaultKey, "message-id": DefaultKey, "json": byBody} {
		var m Message = textMsg{keyMsg{id: "m", body: `{"order":{"id":17}}`, headers: map[string]any{name: "e", "a": 1, "b": 2}}}
		b.Run(name+"/Of", func(b *testing.B) {
			for b.Loop() {
				_, _ = rule.Of(m)
			}
		})
		b.Run(name+"/ReadKey", func(b *testing.B) {
			for b.Loop() {
				_, _ = ReadKey(rule, m)
			}
		})
	}
}
