package hostlist_test

import (
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
)

func TestAddressesHaveOneSpellingAndNoLogin(t *testing.T) {
	for list, want := range map[string][]string{
		"amqp://rabbit":                           {"rabbit /"},
		"amqps://a:secret@Rabbit.:5671/%2f?x=y":   {"rabbit /"},
		"amqp://rabbit:5673/shop":                 {"rabbit:5673 shop"},
		"amqp://127.0.0.1/,amqp://[::1]:5672":     {"localhost /", "localhost /"},
		"kafka://u:secret@a:9092,b:9093?group=id": {"a /", "b:9093 /"},
		"watermill": nil,
	} {
		if got := hostlist.Addresses(list); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
}
