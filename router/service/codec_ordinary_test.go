package service_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

type address struct {
	City string `json:"city,omitempty"`
}

// pair is a struct that is sent as an array.
type pair struct{ Length int }

func (p *pair) UnmarshalJSON(text []byte) error {
	var elements []int
	err := json.Unmarshal(text, &elements)
	p.Length = len(elements)

	return err
}

// validated decodes into its own fields.
type validated struct {
	Notes map[string]string `json:"notes"`
}

func (v *validated) UnmarshalJSON(text []byte) error {
	type plain validated
	return json.Unmarshal(text, (*plain)(v))
}

type cart struct {
	Count int               `json:"count,omitzero"`
	Name  string            `json:"name,omitzero"`
	At    time.Time         `json:"at,omitzero"`
	Notes map[string]string `json:"notes,omitzero"`
	To    *address          `json:"to,omitzero"`
	Parts []cart            `json:"parts,omitzero"`
	Raw   json.RawMessage   `json:"raw,omitzero"`
	Any   any               `json:"any,omitzero"`
	Pair  *pair             `json:"pair,omitzero"`
}

func TestAnEmptyListAndAnEmptyMapStandForEachOther(t *testing.T) {
	type embedding struct {
		address `json:"to"`

		Notes map[string]string `json:"notes"`
	}
	asCart := as[cart](nil)

	checkReadings(t, []reading{
		{name: "a map", body: `{"name":"[]","notes":[]}`, handler: asCart, gets: `{"name":"[]","notes":{}}`},
		{name: "a struct", body: "{\"to\" : [\n ] }", handler: asCart, gets: `{"to":{}}`},
		{name: "nested", body: `{"parts":[{"notes":[]},[],{"to":[]}]}`, handler: asCart, gets: `{"parts":[{"notes":{}},{},{"to":{}}]}`},
		{name: "behind 2.0", body: `{"count":2.0,"notes":[]}`, handler: asCart, gets: `{"count":2,"notes":{}}`},
		{name: "a list", body: `{"parts":{}}`, handler: asCart, gets: `{"parts":[]}`},
		{name: "an unexported type", body: `{"to":[],"notes":[]}`, handler: as[embedding](nil), gets: `{"to":{},"notes":{}}`},
		{
			name: "beside fields that take arrays", body: `{"notes":[],"raw":[],"any":[],"pair":[]}`, handler: asCart,
			gets: `{"notes":{},"raw":[],"any":[],"pair":{"Length":0}}`,
		},
		{name: "UnmarshalJSON", body: `{"notes":[]}`, handler: as[validated](nil), gets: `{"notes":{}}`},
		{name: "in a map", body: `{"a":[],"b":{"c":[]}}`, handler: as[map[string]map[string]address](nil), gets: `{"a":{},"b":{"c":{}}}`},
		{name: "the whole body", body: `[]`, handler: as[map[string]int](nil), gets: `{}`},
		{name: "in a string", body: `{"data":"{\"notes\":[]}"}`, handler: as(service.JSONAt[cart]("/data")), gets: `{"notes":{}}`},

		{name: "a list for a map", body: `{"to":[],"notes":["a"]}`, handler: asCart, refused: "cart.notes"},
		{name: "a list of nothing for a map", body: `{"notes":[[]]}`, handler: asCart, refused: "cart.notes"},
		{name: "a map for a list", body: `{"parts":{"1":{}}}`, handler: asCart, refused: "cart.parts"},
		{name: "for a time", body: `{"at":[]}`, handler: asCart, refused: "RFC 3339"},
		{name: "for required fields", body: `[]`, refused: "no field"},
		{name: "for required fields in a list", body: `[[]]`, handler: as[[]Order](nil), refused: "no field"},
		{name: "the whole body for a list", body: `{}`, handler: as[[]Order](nil), refused: "cannot unmarshal object"},
		{name: "beside a misspelling", body: `{"notes":[],"count_":1}`, handler: asCart, refused: `"count_"`},
	})
}

func TestASignalNeedsNoValue(t *testing.T) {
	asSignal := as[struct{}](nil)

	checkReadings(t, []reading{
		{name: "no body", handler: asSignal, gets: `{}`},
		{name: "a line break", body: "\r\n", handler: asSignal, gets: `{}`},
		{name: "null", body: "null", handler: asSignal, gets: `{}`},
		{name: "PHP", body: "[]", handler: asSignal, gets: `{}`},
		{name: "a pointer", body: "null", handler: as[*struct{}](nil), gets: `{}`},
		{name: "in an envelope", body: `{"data":null}`, handler: as(service.JSONAt[struct{}]("/data")), gets: `{}`},
		{name: "a CloudEvent", body: "null", headers: []string{"ce-type", "t"}, handler: as(service.CloudEvents[struct{}]{}), gets: `{}`},

		{name: "no envelope", handler: as(service.JSONAt[struct{}]("/data")), refused: "no value"},
		{name: "optional fields", handler: as[cart](nil), refused: "no value"},
	})
}

func TestAStringTakesPlainText(t *testing.T) {
	asText := as(service.CloudEvents[string]{})
	binary := func(kind string) []string { return []string{"ce-type", "said", contentType, kind} }
	plain := binary("text/plain")
	event := func(members string) string {
		return "{" + attributes + `,"datacontenttype":"text/plain"` + members + "}"
	}

	checkReadings(t, []reading{
		{name: "words", body: " say \"hi\"\n", headers: plain, handler: asText, gets: `" say \"hi\"\n"`},
		{name: "a number", body: "7", headers: plain, handler: asText, gets: `"7"`},
		{name: "null", body: "null", headers: plain, handler: asText, gets: `"null"`},
		{name: "like zlib", body: "x^2", headers: plain, handler: asText, gets: `"x^2"`},
		{name: "empty", headers: plain, handler: asText, gets: `""`},
		{name: "a JSON string", body: `"hi"`, headers: plain, handler: asText, gets: `"hi"`}, // KeyBy must keep its keys
		{name: "Latin-1", body: "caf\xe9", headers: binary("text/plain; charset=ISO-8859-1"), handler: asText, gets: `"café"`},
		{name: "XML", body: "a", headers: binary("application/xml"), handler: asText, gets: `"a"`},
		{name: "base64", body: event(`,"data_base64":"aGk="`), handler: asText, gets: `"hi"`},
		{name: "no CloudEvent", body: "hi", headers: []string{contentType, "text/plain"}, handler: as[string](nil), gets: `"hi"`},

		{name: "invalid", body: "caf\xe9", headers: plain, handler: asText, refused: "charset"},
		{name: "declared as JSON", body: "hi", headers: binary("application/json"), handler: asText, refused: "not JSON"},
		{name: "no data", body: event(""), handler: asText, refused: "has no data"},
		{name: "data elsewhere", headers: append(binary("text/plain"), "ce-dataref", "/x"), handler: asText, refused: "has no data"},
	})
}

func TestAValueOfAnotherTypeNamesItsMemberAndTheCause(t *testing.T) {
	asCart := as[cart](nil)

	checkReadings(t, []reading{
		{name: "a time", body: `{"parts":[{"at":"2027-01-08 09:00:00"}]}`, handler: asCart, refused: `the member "/parts/0/at": parsing time`},
		{name: "a time without a zone", body: `{"count":1.0,"at":"2027-01-08T09:00:00"}`, handler: asCart, refused: "only RFC 3339"},
		{name: "Unix time", body: `{"at":1799398800}`, handler: asCart, refused: "only RFC 3339"},
		{name: "a number", body: `{"name":7}`, handler: asCart, refused: "cart.name of type string: the producer sends a number"},
		{name: "a quoted number", body: `{"count":"7"}`, handler: asCart, refused: `cart.count of type int: if the producer quotes`},
		{name: "JSON in a member", body: `{"to":"{\"city\":\"Bonn\"}"}`, handler: asCart, refused: "cart.to of type service_test.address: the string holds JSON"},
		{name: "JSON in the body", body: `"{\"name\":\"a\"}"`, handler: asCart, refused: `JSONAt[service_test.cart]("")`},
	})
}
