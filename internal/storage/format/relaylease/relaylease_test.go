package relaylease

import (
	"reflect"
	"strings"
	"testing"
)

func TestTheStoredHolderNeverChanges(t *testing.T) {
	route := SampleRoute(func(topic string) (string, string) { return "shop", topic })
	for stored, h := range map[string]Holder{
		"id=7&service=": {ID: "7"},
		"id=7&route=exchange+%22shop%22+with+routing+key+%22topic%22&service=o%27hare" +
			"&cause=down&failed=&cause=is+full%3F&failed=a%26b&unrouted=z&unrouted=c+d": {
			ID: "7", Service: "o'hare", Route: route,
			Failures: []Failure{{"", "down"}, {"a&b", "is full?"}}, Unrouted: []string{"z", "c d"},
		},
	} {
		if got := h.Encode(); got != stored {
			t.Errorf("wrote %s, want %s", got, stored)
		}
		if got := ParseHolder(stored); !reflect.DeepEqual(got, h) {
			t.Errorf("read %+v, want %+v", got, h)
		}
	}
}

func TestTheHoldersOfOlderReleasesAreRead(t *testing.T) {
	for _, stored := range []string{"id=7&service=", "id=7&keeps=1&service=", "id=7&keeps=1&owners=1&service="} {
		if got := ParseHolder(stored); !reflect.DeepEqual(got, Holder{ID: "7"}) {
			t.Errorf("%q: got %+v", stored, got)
		}
	}
}

func TestLongTopicsAreCut(t *testing.T) {
	long := strings.Repeat("é", 300)
	h := ParseHolder(Holder{Failures: []Failure{{Topic: long}}, Unrouted: []string{long}}.Encode())
	if h.Failures[0].Topic != long[:255] || h.Unrouted[0] != long[:510] {
		t.Errorf("got %+v", h)
	}
}

func TestAnOldOrDamagedHolderSaysNothing(t *testing.T) {
	for _, stored := range []string{"", "0b0e7a52-6c0f-4c53-9d1e-3f6a1c2b4d5e", "failed=orders", "service=%zz"} {
		if got := ParseHolder(stored); !reflect.DeepEqual(got, Holder{}) {
			t.Errorf("%q: got %+v", stored, got)
		}
	}
}

func TestTheStoredTargetNeverChanges(t *testing.T) {
	for _, tt := range []struct {
		got, want Target
		named     bool
	}{
		{Broker("kafka").For(""), `broker "kafka"`, true},
		{RabbitMQ("/").For("shop"), `RabbitMQ, virtual host "/", for shop`, true},
		{Unnamed, "another publisher", false},
		{Unnamed.For("shop"), "another publisher, for shop", false},
	} {
		if tt.got != tt.want || tt.got.Named() != tt.named {
			t.Errorf("got %s, named: %t; want %s, %t", tt.got, tt.got.Named(), tt.want, tt.named)
		}
	}
}
