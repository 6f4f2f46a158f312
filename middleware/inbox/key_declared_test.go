package inbox

import (
	"errors"
	"testing"
)

func TestADeclaredFormHasTheKeyOfItsTextAndKeepsItsFormerKey(t *testing.T) {
	const text = "\x00Sw\xa1\x0a" + `{"id":"7"}`
	amqp10, latin := hdr{"amqp-type": "amqp-1.0"}, hdr{"amqp-content-type": "application/json; charset=ISO-8859-1"}

	for _, c := range []struct {
		name, rule, body string
		headers          hdr
		key, alias       string
	}{
		{"AMQP 1.0", "json:/id", text, amqp10, "7", ""},
		{"AMQP 1.0, with a fallback", "json:/id, message-id", text, amqp10, "7", "m"},
		{"AMQP 1.0, without the member", "json:/no, message-id", text, amqp10, "m", ""},
		{"AMQP 1.0, broken", "json:/id, message-id", "\x00Sw\xa1\x01{", amqp10, "m", ""},
		{"a fallback that Key.Of misses", "json:/id, header:n", text, hdr{"amqp-type": "amqp-1.0", "N": "h"}, "7", "h"},
		{"two former keys", "json:/id, header:n, message-id", text, hdr{"amqp-type": "amqp-1.0", "N": "h"}, "h", "m"},
		{"the bytes without the type", "json:/id, message-id", text, nil, "m", ""},
		{"Latin-1", "json:/id", "{\"id\":\"K\xe4se\"}", latin, "Käse", ""},
		{"Latin-1 elsewhere", "json:/id, message-id", "{\"id\":7,\"a\":\"\xe4\"}", latin, "7", ""},
		{"a name in Latin-1", `json:"/größe", message-id`, "{\"gr\xf6\xdfe\":7}", latin, "7", "m"},
		{"a key that was read as UTF-8", "json:/id", "{\"id\":\"ä\",\"a\":\"\xe4\"}", latin, "Ã¤", "ä"},
		{"UTF-8 with a wrong label", "json:/id", `{"id":"Käse"}`, latin, "Käse", ""},
	} {
		got, err := ReadKey(mustParse(t, c.rule), keyMsg{headers: c.headers, id: "m", body: c.body})
		if got.Key != c.key || got.Alias != c.alias {
			t.Errorf("%s: key %q and alias %q (%v), want %q and %q", c.name, got.Key, got.Alias, err, c.key, c.alias)
		}
	}

	_, err := ReadKey(mustParse(t, "json:/id, message-id"), keyMsg{id: "m", body: "{\"id\":\"K\xe4se\"}"})
	if !errors.Is(err, ErrUnreadable) {
		t.Errorf("invalid text without a charset: %v", err)
	}
}
