package service

import (
	"encoding/json"
	"strings"
	"testing"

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
		`"[{}]"`, `[]`, "[{\"my\xffname\":1}]",
	} {
		f.Add([]byte(body))
	}

	f.Fuzz(func(_ *testing.T, body []byte) { // only a panic fails
		_, _ = jsonCodec[[]node]{}.Decode(body)
		_, _ = JSONAt[*node]("/0").Decode(body)
	})
}
