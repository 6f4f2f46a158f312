package inbox

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestARuleFindsAMemberInAnyCaseUnlessThatChangesTheKey(t *testing.T) {
	const event = "application/cloudevents+json"
	for _, c := range []struct{ rule, body, contentType, key, refusal string }{
		{rule: "json:/id", body: `{"Id":7}`, key: "7"},
		{rule: "json:/id", body: `{"Id":7,"id":8,"ID":9}`, key: "8"},
		{rule: "json:/order/0/id", body: `{"ORDER":[{"Id":7}]}`, key: "7"},
		{rule: "header:a, json:/id, header:b", body: `{"Id":7}`, key: "7"},
		{rule: "join(json:/a, json:/b)", body: `{"A":1,"b":2}`, key: "1|2"},
		{rule: "cloudevents", body: `{"Source":"s","ID":"7"}`, contentType: event, key: "s|7"},

		{rule: "json:/id, message-id", body: `{"Id":"m"}`, key: "m"},
		{rule: "json:/id, message-id", body: `{"Id":null,"$id":"1"}`, key: "m"},
		{rule: "json:/id, message-id", body: `{"id":null,"Id":7}`, key: "m"},
		{rule: "json:/order_id, json:/orderId", body: `{"orderId":7}`, key: "7"},
		{rule: "join(json:/a, json:/b), message-id", body: `{"A":1}`, key: "m"},

		{rule: "json:/id, message-id", body: `{"Id":7}`, refusal: `"Id" for "id"`},
		{rule: "json:/id, json:/order", body: `{"Id":7,"order":8}`, refusal: `"Id" for "id"`},
		{rule: "json:/order_id, message-id", body: `{"orderId":7}`, refusal: `"orderId" for "order_id"`},
		{rule: "json:/order_id", body: `{"orderId":7}`, refusal: `"orderId" for "order_id"`},
		{rule: "json:/order_id, json:/id", body: `{"orderId":7,"Id":8}`, refusal: `"orderId" for "order_id"`},
		{rule: "json:/id", body: `{"Id":7,"ID":8}`, refusal: `"Id" for "id"`},
		{rule: "cloudevents, message-id", body: `{"source":"s","ID":"7"}`, contentType: event, refusal: `"ID" for "id"`},
	} {
		for _, body := range compressions(c.body) {
			found, err := ReadKey(mustParse(t, c.rule), keyMsg{id: "m", body: body, headers: hdr{"content-type": c.contentType}})
			refused := errors.Is(err, ErrUnreadable) && strings.Contains(err.Error(), c.refusal)
			if found.Key != c.key || found.Alias != "" && body == c.body || refused != (c.refusal != "") {
				t.Errorf("%s of %s: %+v, %v, want %q or %q", c.rule, c.body, found, err, c.key, c.refusal)
			}
		}
	}
}

// Key.Of gives the keys that all releases have stored for such bodies.
func TestNoSpellingChangesAStoredKey(t *testing.T) {
	random := rand.New(rand.NewPCG(11, 1))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	name := func() string { return pick("a_b", "A_B", "aB", "ab", "c", "C") }
	source := func() string {
		return pick("json:/"+name(), "json:/"+name()+"/"+name(), "join(json:/"+name()+", json:/"+name()+")", "header:h")
	}
	object := func(value func() string) string {
		var members []string
		for _, n := range random.Perm(6)[:random.IntN(4)] {
			members = append(members, fmt.Sprintf("%q:%s", []string{"a_b", "A_B", "aB", "ab", "c", "C"}[n], value()))
		}
		return "{" + strings.Join(members, ",") + "}"
	}
	scalar := func() string { return pick("1", "2", `"3"`, "null") }

	for range 5000 {
		rule, err := ParseKey(source() + pick("", ", "+source()) + pick("", ", message-id"))
		if err != nil { // it has a source twice
			continue
		}
		m := keyMsg{id: pick("m", ""), headers: hdr{"h": pick("h", "")}}
		m.body = object(func() string { return pick(scalar(), object(scalar)) })

		stored, noKey := rule.Of(m)
		found, err := ReadKey(rule, m)
		if noKey == nil && found.Key != stored && !errors.Is(err, ErrUnreadable) {
			t.Fatalf("%s of %+v: %+v, %v, but the stored key is %q", rule, m, found, err, stored)
		}
	}
}
