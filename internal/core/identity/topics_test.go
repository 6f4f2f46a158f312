package identity

import (
	"bytes"
	"testing"
)

type subscribed struct {
	event

	topic string
}

func (s subscribed) Subscription() string { return s.topic }

func TestTopics(t *testing.T) {
	body := []byte(`{"id":7}`)
	on := func(id string, topics ...string) event {
		return event{body, map[string]any{"event_id": "7", TopicsHeader: FormatTopics(id, topics)}}
	}
	unnamed, paid, caused := event{body: body}.pair(), on("7", "paid").pair(), on("7", "ship", "paid")
	in := func(queue string) Prints {
		return Prints{Fingerprint(body), ContentPrint(subscribed{caused, queue}, false)}
	}

	for name, c := range map[string]struct {
		a, b Prints
		want Comparison
	}{
		"two topics":                 {paid, on("7", "ship").pair(), OtherTopic},
		"two topics and a func":      {paid, Prints{Fingerprint(body), ContentPrint(caused, true)}, OtherTopic},
		"one topic, other causes":    {caused.pair(), on("7", "ship").pair(), Same},
		"copy by an older release":   {paid, unnamed, Same},
		"perhaps its cause":          {in("*"), unnamed, OtherTopic},
		"in the queue of its topic":  {in("ship"), unnamed, Same},
		"a store without the column": {in("*"), Prints{Fingerprint: Fingerprint(body)}, Same},
		"header of another event":    {paid, on("8", "ship", "paid").pair(), Same},
		"names with separators":      {on("7", "a&b").pair(), on("7", "a", "b").pair(), OtherTopic},
	} {
		if got, back := Compare(c.a, c.b), Compare(c.b, c.a); got != c.want || back != c.want {
			t.Errorf("%s: %d, reversed %d, want %d", name, got, back, c.want)
		}
	}

	if got := in("*"); !bytes.HasPrefix(got.Content, unnamed.Content) || len(got.Content) != len(unnamed.Content)+2*typeBytes {
		t.Errorf("an older release would not recognise its copy in %x", got.Content)
	}
}
