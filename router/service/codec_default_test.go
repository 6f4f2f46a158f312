package service_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

type (
	line struct {
		ID    string `json:"id"`
		Type  string `json:"type"`
		Item  string `json:"item"`
		Count int    `json:"count"`
	}
	noted struct {
		Order

		Note string `json:"note,omitempty"`
	}
	// checked has the usual UnmarshalJSON, which only validates.
	checked Order
	// unwrapping reads its envelope itself.
	unwrapping Order
)

func (c *checked) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, (*Order)(c)) }

func (u *unwrapping) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &struct {
		Data *Order `json:"data"`
	}{(*Order)(u)})
}

func TestTheDefaultCodecRefusesEveryWrapper(t *testing.T) {
	const two = `{"item":"lamp","count":2}`
	const placed = "{" + attributes + `,"data":{"id":"o-1","subject":"Hello"}}`
	asLine := as[line](nil)
	checkReadings(t, slices.Concat(
		wrapped("a matching id", `{"id":"e-1","type":"placed","payload":`+lampJSON+`}`, "/payload"),
		wrapped("the type's name", `{"id":"e-1","sender":"web","order":`+lampJSON+`}`, "/order"),
		wrapped("any name", `{"sender":"web","a/b":`+lampJSON+`}`, "/a~1b"),
		wrapped("any name beside a type", `{"id":"e-1","event":"placed","placement":`+lampJSON+`}`, "/placement"),
		wrapped("three levels", `{"body":{"meta":{"id":"e"},"event":{"name":"x","data":`+lampJSON+`}}}`, "/body/event/data"),
		wrapped("strings in strings", `{"body":"{\"data\":\" {\\\"id\\\":\\\"o-1\\\",\\\"item\\\":\\\"lamp\\\"}\"}"}`, "/body/data"),
		[]reading{
			{name: "a matching id and type", body: `{"id":"e","type":"t","goods":` + two + `}`, handler: asLine, refused: `("/goods")`},
			{name: "a business field outside", body: `{"tenant":"a","data":` + two + `}`, handler: as[struct {
				Tenant, Item string
				Count        int
			}](nil), refused: `("/data")`},
			{name: "an optional attribute", body: placed, handler: as[struct{ Source, Subject string }](nil), refused: "CloudEvents"},
			{name: "an ID in both", body: placed, handler: as[struct{ ID string }](nil), refused: "CloudEvents"},
			{name: "one field in another object", body: `{"sku":"1","gift":{"item":"card"}}`, refused: `("/gift")`},
			{name: "a pointer type", body: `{"data":` + lampJSON + `}`, handler: as[*Order](nil), refused: `JSONAt[*service_test.Order]("/data")`},
			{name: "embedded fields", body: `{"data":` + lampJSON + `}`, handler: as[noted](nil), refused: `("/data")`},
			{name: "UnmarshalJSON", body: `{"id":"e","data":` + lampJSON + `}`, handler: as[checked](nil), refused: `("/data")`},
			{name: "gzip", body: gzipped(`{"data":` + lampJSON + `}`), refused: `("/data")`},
			{name: "a list", body: `{"orders":[` + lampJSON + `,` + lampJSON + `]}`, refused: `JSONAt[[]service_test.Order]("/orders")`},
			{name: "a name twice", body: `{"data":{},"data":` + lampJSON + `}`, handler: at("/data"), refused: "twice"},
		},
	))
}

func TestTheDefaultCodecReadsWhatMayBeRight(t *testing.T) {
	var (
		asNoted = as[noted](nil)
		placed  = "{" + attributes + `,"data":{"id":"o-1","item":"lamp","subject":"Hello"}}`
	)
	checkReadings(t, []reading{
		{name: "an absent field", body: `{"id":"o-1"}`, gets: `{"id":"o-1","item":""}`},
		{name: "an optional field in another object", body: `{"id":"o-1","item":"lamp","customer":{"id":"c","note":"vip"}}`, handler: asNoted, gets: lampJSON},
		{name: "an optional field in the old state", body: `{"id":"o-1","item":"lamp","before":{"item":"x","note":"old"}}`, handler: asNoted, gets: lampJSON},
		{name: "an optional field in data", body: `{"id":"o-1","item":"lamp","data":{"note":"x"}}`, handler: asNoted, gets: lampJSON, warns: "/data"},
		{name: "one field in another object", body: `{"id":"o-1","gift":{"item":"card"}}`, gets: `{"id":"o-1","item":""}`, warns: "/gift"},
		{name: "an empty field in data", body: `{"id":"o-1","data":{"item":""}}`, gets: `{"id":"o-1","item":""}`},
		{name: "the envelope as a type", body: placed, handler: as[struct {
			Item string
			Data Order
		}](nil), gets: `{"Item":"","Data":` + lampJSON + `}`},
		{name: "only attributes", body: placed, handler: as[struct{ ID, Source string }](nil), gets: `{"ID":"e-1","Source":"/shop"}`},
		{name: "a type that unwraps", body: placed, handler: as[unwrapping](nil), gets: lampJSON},
		{name: "a type without fields", body: placed, handler: as[struct{}](nil), gets: `{}`},
		{name: "a map", body: `{"data":{"a":1}}`, handler: as[map[string]any](nil), gets: `{"data":{"a":1}}`},
		{name: "a string of JSON", body: `"{\"a\":1}"`, handler: as(service.JSONAt[string]("")), gets: `"{\"a\":1}"`},
		{name: "a list", body: `[` + lampJSON + `,{"id":"o-2"}]`, handler: as[[]Order](nil), gets: `[` + lampJSON + `,{"id":"o-2","item":""}]`},
		{name: "the whole body, declared", body: placed, handler: at(""), gets: `{"id":"e-1","item":""}`},
	})
}

func TestAnOrdinaryErrorIsNotBlamedOnAWrapper(t *testing.T) {
	type numbered struct{ ID int }
	const plain = "numbered: json: cannot unmarshal"

	checkReadings(t, []reading{
		{name: "an ID in another object", body: `{"id":"x","customer":{"id":5}}`, handler: as[numbered](nil), refused: plain},
		{
			name: "in the envelope as a type", body: "{" + attributes + `,"data":{"id":7,"item":"lamp"}}`,
			handler: as[struct {
				ID   string
				Data Order
			}](nil), refused: "}: json: cannot unmarshal",
		},
		{name: "beside a wrapper", body: `{"id":"x","data":{"id":5}}`, handler: as[numbered](nil), refused: `("/data") (json: cannot unmarshal`},
	})
}

func TestATopicWarnsOnce(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	e := openEffects(t, service.InProcess, service.Config{Logger: log.Logger()})
	service.Handle(e.App, service.Topic[Order]{Name: "orders"}, e.writes("got"), service.Options{})
	start(t, e.App)

	e.raw("orders", `{"id":"1","gift":{"item":"card"}}`)
	e.raw("orders", `{"id":"2","extra":{"item":"desk"}}`)

	e.ends(0, "got 1", "got 2")
	if n := strings.Count(log.String(), misread); n != 1 {
		t.Errorf("%d warnings, want one:\n%s", n, log.String())
	}
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()

	return b.String()
}

func TestTextIsDecodedByItsCharsetOrRefused(t *testing.T) {
	const latin, cheese, invalid = "{\"id\":\"o-1\",\"item\":\"K\xe4se\"}", `{"id":"o-1","item":"Käse"}`, "charset=ISO-8859-1"
	in := func(charset string) []string { return []string{contentType, "application/json; charset=" + charset} }
	item := func(text string) string { return `{"id":"o-1","item":"` + text + `"}` }

	checkReadings(t, []reading{
		{name: "ISO-8859-1", body: latin, headers: in("ISO-8859-1"), gets: cheese},
		{name: "as a key", body: latin, headers: in(`"latin1"`), key: "json:/item", gets: cheese},
		{name: "Spring's content encoding", body: gzipped(latin), headers: []string{wire.MetadataContentEncoding, "gzip, ISO-8859-1"}, gets: cheese},
		{name: "in an envelope", body: `{"data":` + latin + `}`, headers: in("ISO-8859-1"), handler: at("/data"), gets: cheese},
		{name: "in a CloudEvent", body: "{" + attributes + `,"data":` + latin + `}`, headers: in("ISO-8859-1"), handler: asEvent, gets: cheese},
		{name: "Windows-1252", body: item("5 \x80"), headers: in("windows-1252"), gets: item("5 €")},
		{name: "ISO-8859-15", body: item("5 \xa4"), headers: in("ISO-8859-15"), gets: item("5 €")},
		{name: "Windows-1251", body: item("\xf1\xfb\xf0"), headers: in("cp1251"), gets: item("сыр")},
		{name: "GB2312", body: item("\xb5\xc6"), headers: in("gb2312"), gets: item("\u706f")},
		{name: "Shift JIS with a backslash", body: item("\x95\x5c"), headers: in("Shift_JIS"), gets: item("\u8868")},
		{name: "UTF-8 with a wrong label", body: cheese, headers: in("ISO-8859-1"), gets: cheese},
		{name: "UTF-8 with an unknown label", body: cheese, headers: in("klingon"), gets: cheese},
		{name: "U+FFFD that was sent", body: item("\ufffd"), gets: item("\ufffd")},
		{name: "a surrogate pair", body: item(`\ud83d\udca1 \\ud83d`), gets: item(`💡 \\ud83d`)},

		{name: "no label", body: latin, refused: invalid},
		{name: "the label UTF-8", body: latin, headers: in("utf-8"), refused: invalid},
		{name: "the label ASCII", body: latin, headers: in("US-ASCII"), refused: invalid},
		{name: "the label UTF-16", body: latin + " ", headers: in("UTF-16"), refused: invalid},
		{name: "an unknown label", body: latin, headers: in("klingon"), refused: invalid},
		{name: "an unassigned byte", body: item("\x81"), headers: in("windows-1252"), refused: invalid},
		{name: "half a surrogate pair", body: item(`lamp \ud83d`), refused: invalid},
		{name: "in the key of a map", body: "{\"K\xe4se\":1}", handler: as[map[string]int](nil), refused: invalid},
		{name: "in the name of a field", body: "{\"id\":\"1\",\"gr\xf6\xdfe\":1}", handler: as[struct {
			ID   any
			Size any `json:"größe"`
		}](nil), refused: invalid},
		{name: "in a string of JSON", body: "{\"data\":\"{\\\"item\\\":\\\"K\xe4se\\\"}\"}", refused: "JSONAt"},
		{name: "in a string of JSON, with the codec", body: "{\"data\":\"{\\\"item\\\":\\\"K\xe4se\\\"}\"}", handler: at("/data"), refused: invalid},

		{name: "in a member that is not read", body: "{\"id\":\"o-1\",\"item\":\"lamp\",\"note\":\"K\xe4se\"}", gets: lampJSON},
		{name: "in raw JSON", body: `["\ud83d"]`, handler: as[json.RawMessage](nil), gets: `["\ud83d"]`},
	})
}

func TestTheDecoderReadsWhatKeyRulesRead(t *testing.T) {
	const key, notFinite = "json:/id", "NaN or Infinity"
	type scored struct{ Score float64 }

	checkReadings(t, []reading{
		{name: "NaN", body: `{"id":"o-1","item":"lamp","score":NaN}`, key: key, gets: lampJSON},
		{name: "infinities", body: `{"id":"o-1","range":[-Infinity, Infinity],"item":"NaN"}`, key: key, gets: `{"id":"o-1","item":"NaN"}`},
		{name: "NaN in an envelope", body: `{"load":NaN,"data":` + lampJSON + `}`, handler: at("/data"), gets: lampJSON},
		{name: "NaN in a CloudEvent", body: "{" + attributes + `,"data":{"id":"o-1","item":"lamp","x":NaN}}`, handler: asEvent, gets: lampJSON},
		{name: "NaN for a field", body: `{"score":NaN}`, handler: as[scored](nil), refused: notFinite},
		{name: "NaN in a map", body: `{"score":NaN}`, handler: as[map[string]any](nil), refused: notFinite},
		{name: "whole numbers", body: `{"id":17.0,"n":1.7E1,"ok":true}`, key: key, handler: as[struct {
			ID, N int64
			OK    bool
		}](nil), gets: `{"ID":17,"N":17,"OK":true}`},
		{name: "a fraction", body: `{"id":17.5}`, key: key, handler: as[struct{ ID int }](nil), refused: "17.5"},
		{name: "a quoted number", body: `{"score":"1.5"}`, handler: as[scored](nil), refused: `",string"`},
		{name: "UTF-16", body: "\xff\xfe" + strings.Join(strings.Split(lampJSON, ""), "\x00") + "\x00", key: key, gets: lampJSON},
		{name: "gzip", body: gzipped("\xef\xbb\xbf" + lampJSON), key: key, gets: lampJSON},
	})
}

// envelopeCodec reads AMQP 1.0 itself, as a released program had to.
type envelopeCodec struct{ service.Codec[Order] }

func (c envelopeCodec) Decode(body []byte) (Order, error) {
	return c.Codec.Decode(body[len("\x00Sw\xa1\x1a"):])
}

// typeCodec returns the content type.
type typeCodec struct{ service.Codec[string] }

func (typeCodec) DecodeContent(_ []byte, contentType string) (string, error) { return contentType, nil }

func TestEveryCodecGetsTheValueOfAMQP10(t *testing.T) {
	const text = "\x00Sw\xa1\x1a" + lampJSON
	amqp10 := []string{rabbit.MetadataType, "amqp-1.0"}

	checkReadings(t, []reading{
		{name: "a string", body: text, headers: amqp10, key: "json:/id", gets: lampJSON},
		{name: "raw", body: "\x00Sw\xa1\x03abc", headers: amqp10, handler: as[[]byte](nil), gets: `"YWJj"`},
		{name: "a codec that unwraps", body: text, headers: amqp10, handler: as[Order](envelopeCodec{service.JSONAt[Order]("")}), gets: lampJSON},
		{name: "without the type", body: text, refused: "not JSON"},
		{name: "a map", body: "\x00Sw\xc1\x01\x00", headers: amqp10, refused: "TextMessage"},
		{name: "cut short", body: text[:20], headers: amqp10, refused: "TextMessage"},
		{name: "the content type", headers: []string{contentType, "text/CSV; v=2"}, handler: as[string](typeCodec{}), gets: `"text/CSV; v=2"`},
	})
}
