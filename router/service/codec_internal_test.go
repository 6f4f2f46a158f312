package service

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// A search that is quadratic in the members would take minutes.
func TestAWideObjectIsSearchedInOnePass(t *testing.T) {
	t.Parallel()
	body := `{"data":{` + strings.Repeat(`"a":1,`, 100_000) + `"item":"lamp"}}`

	_, err := jsonCodec[struct{ Item string }]{}.Decode([]byte(body))
	if err == nil || !strings.Contains(err.Error(), `"/data"`) {
		t.Errorf("the error is %v", err)
	}
}

// BenchmarkDecode compares the default codec with json.Unmarshal alone.
func BenchmarkDecode(b *testing.B) {
	type order struct {
		ID       string `json:"id"`
		Customer string `json:"customer"`
		Currency string `json:"currency"`
		Note     string `json:"note"`
		Lines    []struct {
			Item  string `json:"item"`
			Count int    `json:"count"`
			Cents int    `json:"cents"`
		} `json:"lines"`
	}
	const fields = `"id":"o-1","customer":"Käthe","currency":"EUR","address":{"city":"Bandung","street":"Jalan Braga 7"},`
	lines := `"lines":[` + strings.Repeat(`{"item":"lamp","count":2,"cents":1999},`, 9) + `{"item":"desk"}]}`

	for _, c := range [][2]string{{"all fields", `{"note":"ring",` + fields + lines}, {"one absent", `{` + fields + lines}} {
		msg := message.NewMessage("1", []byte(c[1]))
		b.Run(c[0]+"/json", func(b *testing.B) {
			for b.Loop() {
				if err := json.Unmarshal(msg.Payload, new(order)); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(c[0]+"/codec", func(b *testing.B) {
			for b.Loop() {
				if _, err := (Topic[order]{}).decode(msg); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func FuzzTheJSONCodec(f *testing.F) {
	type node struct {
		MyName string          `json:"my_name"`
		List   [2][]*node      `json:"list"`
		ByKey  map[string]node `json:"by_key"`
	}
	for _, body := range []string{
		` [ {"myName":"a"} , null ] `, `[{"list":[[],[{"x":NaN}],[{}]],"by_key":{"\\":{}}}]`, `[{"list":null,"list":[]}]`,
		`"[{}]"`, `[]`, `[[],{"list":[{},[[ ]]],"by_key":[]}]`, "[{\"my\xffname\":1}]",
	} {
		f.Add([]byte(body))
	}

	f.Fuzz(func(_ *testing.T, body []byte) { // only a panic fails
		_, _ = jsonCodec[[]node]{}.Decode(body)
		_, _ = JSONAt[*node]("/0").Decode(body)
	})
}

func TestOnePassDecodesAsEncodingJSON(t *testing.T) {
	t.Parallel()
	type plain struct {
		ID     string
		Count  int `json:"n,string"`
		At     time.Time
		Wait   time.Duration
		Pair   [2]int
		Bytes  []byte
		Prices map[int]float64
		Rest   any
		Next   *plain
	}
	type ambiguous struct { // only json.Unmarshal finds a field for "id"
		ID   string
		Also string `json:"iD"`
	}

	names := strings.Fields("ID id iD n at wait pair bytes prices rest next other")
	values := strings.Fields(`null true 7 1.5 1e400 "7" "a" "YQ==" "2027-01-08T09:00:00Z" "2027-01-08T9:00:00Z" ` +
		`[] [1,2,3] {} {"1":2,"1":3} {"id":"b"} nul [1,`)
	random := rand.New(rand.NewPCG(5, 6))
	for range 5000 {
		var members []string
		for range random.IntN(4) {
			members = append(members, `"`+names[random.IntN(len(names))]+`":`+values[random.IntN(len(values))])
		}
		body := []byte("{" + strings.Join(members, ",") + "}")

		decodesAlike[plain](t, body)
		decodesAlike[ambiguous](t, body)
	}
}

func decodesAlike[T any](t *testing.T, body []byte) {
	t.Helper()
	var got, want T
	accepted := json.Unmarshal(body, &want) == nil
	if decodesAsItIs(body, &got) != accepted || accepted && !reflect.DeepEqual(got, want) {
		t.Fatalf("%s gives %+v, want %+v and accepted %t", body, got, want, accepted)
	}
}
