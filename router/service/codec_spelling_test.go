package service_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/service"
)

type (
	price struct {
		TotalCents int `json:"total_cents"`
	}
	bill struct {
		ID       string           `json:"id"`
		Price    *price           `json:"price,omitempty"`
		Lines    [][]price        `json:"lines,omitempty"`
		ByTax    map[string]price `json:"by_tax,omitempty"`
		Checked  *checkedPrice    `json:"checked,omitempty"`
		Tolerant *tolerantPrice   `json:"tolerant,omitempty"`
		Raw      json.RawMessage  `json:"raw,omitempty"`
	}
	// checkedPrice has the usual UnmarshalJSON, which only validates.
	checkedPrice price
	// tolerantPrice reads both spellings itself.
	tolerantPrice price
)

func (p *checkedPrice) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, (*price)(p)) }

func (p *tolerantPrice) UnmarshalJSON(text []byte) error {
	var both struct {
		Snake int `json:"total_cents"`
		Camel int `json:"totalCents"`
	}
	err := json.Unmarshal(text, &both)
	p.TotalCents = both.Snake + both.Camel

	return err
}

func TestAMisspeltMemberIsALetterWithEveryJSONCodec(t *testing.T) {
	const camel, snake = `{"totalCents":5}`, `{"total_cents":5}`
	const both = `"totalCents", but the field of service_test.price is "total_cents"`
	inBill := func(member, value string) string { return `{"id":"1","` + member + `":` + value + `}` }
	asBill, asPrice := as[bill](nil), as[price](nil)

	checkReadings(t, []reading{
		{name: "at the top", body: camel, handler: asPrice, refused: both},
		{name: "in a struct", body: inBill("price", camel), handler: asBill, refused: both},
		{name: "in lists", body: inBill("lines", `[[],[`+snake+`,`+camel+`]]`), handler: asBill, refused: `at "/lines/1/1"`},
		{name: "in a map", body: inBill("by_tax", `{"a/b":`+camel+`}`), handler: asBill, refused: `at "/by_tax/a~1b"`},
		{name: "under another letter case", body: inBill("PRICE", camel), handler: asBill, refused: both},
		{name: "with an escape", body: `{"tot\u0061lCents":5}`, handler: asPrice, refused: both},
		{name: "in a list of values", body: `[` + camel + `]`, handler: as[[]price](nil), refused: both},
		{name: "in a map of values", body: `{"a":` + camel + `}`, handler: as[map[string]*price](nil), refused: both},
		{name: "embedded", body: camel, handler: as[struct{ price }](nil), refused: `"totalCents"`},
		{name: "UnmarshalJSON", body: inBill("checked", camel), handler: asBill, refused: `"totalCents"`},
		{name: "gzip", body: gzipped(camel), handler: asPrice, refused: both},
		{name: "the whole body", body: camel, handler: as(service.JSONAt[price]("")), refused: both},
		{name: "an envelope", body: `{"data":` + camel + `}`, handler: as(service.JSONAt[price]("/data")), refused: both},
		{name: "a CloudEvent", body: "{" + attributes + `,"data":` + camel + `}`, handler: as(service.CloudEvents[price]{}), refused: both},
		{name: "a CloudEvent's data", body: "{" + attributes + `,"dataBase64":"YQ=="}`, handler: as(service.CloudEvents[[]byte]{}), refused: `"dataBase64"`},

		{name: "beside the right one", body: `{"totalCents":7,"total_cents":5}`, handler: asPrice, gets: snake},
		{name: "another letter case", body: `{"Total_Cents":5}`, handler: asPrice, gets: snake},
		{name: "unknown members", body: `{"id":"1","x":` + camel + `,"price":{"y":1}}`, handler: asBill, gets: inBill("price", `{"total_cents":0}`)},
		{name: "a method that reads it", body: inBill("tolerant", camel), handler: asBill, gets: inBill("tolerant", snake)},
		{name: "raw JSON", body: inBill("raw", camel), handler: asBill, gets: inBill("raw", camel)},
		{name: "a .NET type name", body: `{"$type":"Shop.Line","id":"1"}`, handler: as[struct{ ID, Type string }](nil), gets: `{"ID":"1","Type":""}`},
		{name: "a pointer in another case", body: `{"Data":` + lampJSON + `}`, handler: at("/data"), gets: lampJSON},
	})
}

func TestABodyWithoutAFieldOfTheTypeIsALetter(t *testing.T) {
	const foreign, names = `{"sku":"lamp"}`, `it has ["sku"], and the fields are ["id" "item"]`
	type optional struct {
		Note string `json:"note,omitempty"`
	}

	checkReadings(t, []reading{
		{name: "the default codec", body: foreign, refused: names},
		{name: "the whole body", body: foreign, handler: at(""), refused: names},
		{name: "an envelope", body: `{"data":` + foreign + `}`, handler: at("/data"), refused: names},
		{name: "a CloudEvent", body: "{" + attributes + `,"data":` + foreign + `}`, handler: asEvent, refused: names},
		{name: "a list", body: `[` + lampJSON + `,` + foreign + `]`, handler: as[[]Order](nil), refused: names},
		{name: "UnmarshalJSON", body: foreign, handler: as[checked](nil), refused: names},
		{name: "an empty object", body: `{}`, refused: "no field"},
		{name: "optional fields", body: foreign, handler: as[optional](nil), refused: "no field"},

		{name: "the zero value of optional fields", body: `{}`, handler: as[optional](nil), gets: `{}`},
		{name: "a field that is empty", body: `{"sku":"lamp","id":""}`, gets: `{"id":"","item":""}`},
		{name: "a type without fields", body: foreign, handler: as[struct{}](nil), gets: `{}`},
	})
}

// folder is recursive, and has a struct in each kind of container.
type folder struct {
	FileCount int               `json:"file_count"`
	FirstLink *folder           `json:"first_link"`
	SubList   []folder          `json:"sub_list"`
	ByName    map[string]folder `json:"by_name"`
}

// drawFolder returns a folder as JSON, with unknown members, odd spacing and names in any letter case. The name of each
// field comes from spell.
func drawFolder(random *rand.Rand, depth int, spell func(name string) string) string {
	members := []string{fmt.Sprintf("%q : %d", spell("file_count"), random.IntN(3))}
	if random.IntN(2) == 0 {
		members = append(members, `"unknown":{"fileCount":["}\"",null]}`)
	}
	for _, f := range [][2]string{{"first_link", "%s"}, {"sub_list", "[ %s ]"}, {"by_name", `{"fileCount":%s}`}} {
		if depth > 0 && random.IntN(2) == 0 {
			members = append(members, fmt.Sprintf("%q:"+f[1], spell(f[0]), drawFolder(random, depth-1, spell)))
		}
	}
	random.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })

	return "{" + strings.Join(members, ",\n") + " }"
}

func TestABodyIsRefusedExactlyIfAMemberIsMisspelt(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(10, 1))

	for range 1000 {
		var wrong, right string
		body := drawFolder(random, 4, func(name string) string {
			if wrong == "" && random.IntN(10) == 0 {
				right = name
				wrong = strings.ReplaceAll(name, "_", []string{"", "-", " "}[random.IntN(3)])
				return wrong
			}
			return []string{name, strings.ToUpper(name)}[random.IntN(2)]
		})

		_, _, err := service.Topic[folder]{}.Decode(message.NewMessage("1", []byte(body)))
		namesBoth := err != nil && strings.Contains(err.Error(), `"`+wrong+`"`) && strings.Contains(err.Error(), `"`+right+`"`)
		if wrong == "" && err != nil || wrong != "" && !namesBoth {
			t.Fatalf("%s with %q for %q: %v", body, wrong, right, err)
		}
	}
}
