package service_test

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// ormModel has the fields of gorm.Model.
type ormModel struct {
	ID        uint `gorm:"primarykey"`
	CreatedAt time.Time
	UpdatedAt time.Time
	DeletedAt sql.NullTime `gorm:"index"`
}

// decodeError returns why the default codec refuses a body for a T.
func decodeError[T any](body []byte) error {
	_, _, err := service.Topic[T]{}.Decode(message.NewMessage("1", body))
	return err
}

func TestProvidersBodiesRunUnlessAnAmountIsMisspelt(t *testing.T) {
	t.Parallel()
	type shopifyOrder struct {
		ormModel

		Total string `json:"total_price"`
		Lines []struct {
			ProductID uint   // a foreign key
			Price     string `json:"price"`
		} `json:"line_items"`
		Customer struct{ ormModel } `json:"customer"`
	}
	type untaggedOrder struct {
		ormModel

		Email, Currency string
	}
	type stripeEvent struct {
		ormModel

		Event string `json:"id"`
		Data  struct {
			Object struct {
				ArrivalDate time.Time
				Amount      int `json:"amount"`
			} `json:"object"`
		} `json:"data"`
	}
	type githubPurchase struct {
		ormModel

		EffectiveDate time.Time
		Purchase      struct {
			Plan struct {
				Cents int `json:"monthly_price_in_cents"`
			} `json:"plan"`
		} `json:"marketplace_purchase"`
	}

	for _, c := range []struct {
		provider, right, wrong string
		decode                 func([]byte) error
	}{
		{"shopify", `"total_price"`, `"totalPrice"`, decodeError[shopifyOrder]},
		{"shopify", `"currency"`, `"currency_"`, decodeError[untaggedOrder]},
		{"stripe", `"amount"`, `"_amount"`, decodeError[stripeEvent]},
		{"github", `"monthly_price_in_cents"`, `"monthlyPriceInCents"`, decodeError[githubPurchase]},
	} {
		body, err := os.ReadFile("testdata/webhooks/" + c.provider + ".json")
		testkit.Must(t, err)
		if err := c.decode(body); err != nil {
			t.Errorf("%s: %v", c.provider, err)
		}

		err = c.decode(bytes.ReplaceAll(body, []byte(c.right), []byte(c.wrong)))
		if err == nil || !strings.Contains(err.Error(), c.wrong) {
			t.Errorf("%s with %s: %v", c.provider, c.wrong, err)
		}
	}
}

func TestTagsSayWhichFieldsAreMeantForTheBody(t *testing.T) {
	type (
		base struct {
			ID        string    `json:"-"`
			CreatedAt time.Time `json:",omitzero"`
		}
		named struct {
			ID string `json:"id"`
		}
		amount struct{ TotalCents int }
		mixed  struct {
			ID         string `json:"id"`
			TotalCents int
		}
		associated struct {
			ID     string `json:"id"`
			Amount amount
			Price  *price
		}
		stored struct {
			ormModel

			Action string `json:"action"`
		}
		besideNamedBase struct {
			named

			TotalCents int
		}
		besideORM struct {
			ormModel
			amount
		}
		withOptions struct {
			ID         string `json:",omitempty"`
			Secret     string `json:"-"`
			TotalCents int
		}
		embedded struct {
			ID     string `json:"id"`
			Amount amount `json:",embed"`
		}
	)
	const snake, refused = `{"id":"1","total_cents":5}`, `"total_cents", but`
	const zero = `"0001-01-01T00:00:00Z"`
	const storedPaid = `{"ID":0,"CreatedAt":` + zero + `,"UpdatedAt":` + zero + `,"DeletedAt":{"Time":` + zero +
		`,"Valid":false},"action":"paid"}`

	checkReadings(t, []reading{
		{name: "no tags", body: snake, handler: as[amount](nil), refused: refused},
		{name: "tags only in a base type", body: snake, handler: as[besideNamedBase](nil), refused: refused},
		{name: "tags without names", body: snake, handler: as[withOptions](nil), refused: refused},
		{name: "beside an ORM's type", body: `{"created_at":"","total_cents":5}`, handler: as[besideORM](nil), refused: refused},
		{name: "embedded by a tag", body: snake, handler: as[embedded](nil), refused: refused},
		{name: "a tag below an untagged field", body: `{"price":{"totalCents":5}}`, handler: as[associated](nil), refused: `"totalCents", but`},
		{name: "a timestamp with a tag", body: `{"created_at":""}`, handler: as[struct{ base }](nil), refused: `"created_at", but`},

		{name: "among tags", body: snake, handler: as[mixed](nil), gets: `{"id":"1","TotalCents":0}`, warns: "TotalCents"},
		{
			name: "below an untagged field", body: `{"id":"1","amount":` + snake + `}`, handler: as[associated](nil),
			gets: `{"id":"1","Amount":{"TotalCents":0},"Price":null}`, warns: "TotalCents",
		},
		{name: "an ORM's timestamp", body: `{"action":"paid","created_at":"x"}`, handler: as[stored](nil), gets: storedPaid},
		{
			name: "an ORM's fields further down", body: `{"action":"paid","data":{"id":7,"createdAt":"x"}}`,
			handler: as[stored](nil), gets: storedPaid,
		},
	})
}

func TestAMarkerIsNoMisspelling(t *testing.T) {
	type resource struct {
		ID    string `json:"id"`
		Type  string `json:"type,omitempty"`
		Links []int  `json:"links,omitempty"`
		Class string `json:"@class,omitempty"`
		Total int    `json:"total,omitempty"`
	}
	const plain = `{"id":"1"}`
	asResource := as[resource](nil)

	checkReadings(t, []reading{
		{name: "Jackson", body: `{"@type":"Order","id":"1"}`, handler: asResource, gets: plain},
		{name: "HAL", body: `{"id":"1","_links":{"self":{"href":"/1"}}}`, handler: asResource, gets: plain},
		{name: "a field for a marker", body: `{"id":"1","class":"first"}`, handler: asResource, gets: plain},

		{name: "a private field", body: `{"id":"1","_total":5}`, handler: asResource, refused: `"_total"`},
		{name: "an XML attribute", body: `{"id":"1","@total":5}`, handler: asResource, refused: `"@total"`},
		{name: "MongoDB", body: `{"_id":"1","total":5}`, handler: asResource, refused: `"_id"`},
	})
}

func TestTheOptionsOfATagCountAsInEncodingJSON(t *testing.T) {
	type (
		embeds struct {
			ID    string `json:"id"`
			Price *price `json:",embed"`
		}
		inlines struct { // the option has no effect
			ID    string `json:"id"`
			Price price  `json:",inline"`
		}
		keepsUnknown struct {
			price

			Rest jsontext.Value `json:",embed"`
		}
		pricesByName struct {
			Prices map[string]price `json:",embed"`
		}
		strict struct {
			Total int `json:"total,case:strict"`
		}
		lax struct {
			Total int `json:"total_cents,case:ignore"`
		}
	)
	const camel, refused = `{"id":"1","totalCents":5}`, `"totalCents", but`

	checkReadings(t, []reading{
		{name: "embed", body: camel, handler: as[embeds](nil), refused: refused},
		{name: "inline", body: `{"price":` + camel + `}`, handler: as[inlines](nil), refused: refused},
		{name: "beside unknown members", body: camel, handler: as[keepsUnknown](nil), refused: refused},
		{name: "in an unknown member", body: `{"net":` + camel + `}`, handler: as[pricesByName](nil), refused: `at "/net"`},
		{name: "case:strict", body: `{"Total":5}`, handler: as[strict](nil), refused: `"Total", but`},
		{name: "case:ignore", body: camel, handler: as[lax](nil), refused: refused},

		{name: "embed, well spelt", body: `{"total_cents":0}`, handler: as[embeds](nil), gets: `{"id":"","total_cents":0}`},
		{name: "unknown members", body: `{"rest_":1}`, handler: as[keepsUnknown](nil), gets: `{"total_cents":0,"rest_":1}`},
		{name: "PHP in an unknown member", body: `{"net":[]}`, handler: as[pricesByName](nil), gets: `{"net":{"total_cents":0}}`},
	})
}

type (
	// streamedPrice reads both spellings, and checkedStream only the right one.
	streamedPrice price
	checkedStream price

	// generatedPrice also keeps all members, as generated API clients do.
	generatedPrice struct {
		TotalCents int                        `json:"total_cents"`
		Members    map[string]json.RawMessage `json:"-"`
	}

	// sortedPrices moves its elements.
	sortedPrices []price
)

func (p *streamedPrice) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, (*tolerantPrice)(p))
}

func (p *checkedStream) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, (*price)(p))
}

func (p *generatedPrice) UnmarshalJSON(text []byte) error {
	type plain generatedPrice
	json.Unmarshal(text, &p.Members)

	return json.Unmarshal(text, (*plain)(p))
}

func (p *sortedPrices) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, (*[]price)(p))
	slices.SortFunc(*p, func(a, b price) int { return a.TotalCents - b.TotalCents })

	return err
}

func TestAMethodMustReadAMisspeltMemberIntoItsField(t *testing.T) {
	const camel, snake, refused = `{"totalCents":5}`, `{"total_cents":5}`, `"totalCents", but`

	checkReadings(t, []reading{
		{name: "UnmarshalJSONFrom reads both", body: camel, handler: as[streamedPrice](nil), gets: snake},
		{name: "in a list", body: "[" + camel + "," + snake + "]", handler: as[[]streamedPrice](nil), gets: "[" + snake + "," + snake + "]"},

		{name: "UnmarshalJSONFrom reads one", body: camel, handler: as[checkedStream](nil), refused: refused},
		{name: "it is kept as unknown", body: camel, handler: as[generatedPrice](nil), refused: refused},
		{name: "kept in a map's value", body: `{"a":` + camel + `}`, handler: as[map[string]*generatedPrice](nil), refused: refused},
		{name: "beside NaN", body: `{"totalCents":5,"x":NaN}`, handler: as[checkedPrice](nil), refused: refused},
		{name: "it moves", body: `[{"totalCents":1},{"total_cents":0},` + snake + `]`, handler: as[sortedPrices](nil), refused: refused},
		{
			name: "a third spelling", body: "[" + camel + `,{"total-cents":5}]`, handler: as[[]tolerantPrice](nil),
			refused: `at "/1" has "total-cents"`,
		},
	})
}

// countedPrices reads a list of prices in any spelling, and counts its decodes.
type countedPrices []price

var priceDecodes int

func (p *countedPrices) UnmarshalJSON(text []byte) error {
	priceDecodes++

	var objects []map[string]int
	err := json.Unmarshal(text, &objects)
	for _, members := range objects {
		var sum price
		for name, cents := range members {
			if strings.HasPrefix(name, "total") && name != "total-cents" {
				sum.TotalCents += cents
			}
		}
		*p = append(*p, sum)
	}

	return err
}

func TestManySpellingsOfAMemberAreDecodedAtMostThreeTimes(t *testing.T) {
	var members []string
	for n := range 300 {
		members = append(members, fmt.Sprintf(`"total%scents":1`, strings.Repeat(".", n)))
	}
	inList := "[{" + strings.Join(members, "},{") + "}"

	for _, c := range []struct{ name, body, refused string }{
		{name: "in one object", body: "[{" + strings.Join(members, ",") + "}]"},
		{name: "in a list", body: inList + "]"},
		{name: "before one that is lost", body: inList + `,{"total-cents":1}]`, refused: `at "/300" has "total-cents"`},
	} {
		priceDecodes = 0
		err := decodeError[countedPrices]([]byte(c.body))
		if (err == nil) != (c.refused == "") || err != nil && !strings.Contains(err.Error(), c.refused) {
			t.Errorf("%s: the error is %v, want %q", c.name, err, c.refused)
		}
		if priceDecodes > 3 {
			t.Errorf("%s: %d decodes", c.name, priceDecodes)
		}
	}
}
