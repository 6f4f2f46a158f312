package hostlist_test

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
)

func TestSplit(t *testing.T) {
	for list, want := range map[string]string{
		"amqp://u:p,q@a/v,w?x=1,2":    "amqp://u:p,q@a/v,w?x=1,2",
		"amqp://u:p,q/r@a":            "amqp://u:p,q/r@a",
		"amqp://u:p,q@a:1,b/v?x=1":    "amqp://u:p,q@a:1/v?x=1 amqp://u:p,q@b/v?x=1",
		"amqps://[::1]:1, b":          "amqps://[::1]:1 amqps://b",
		"amqp://u@a/v, amqp://w@b/v":  "amqp://u@a/v amqp://w@b/v",
		"stomp+ssl://u@a:1,b/n?dlq=x": "stomp+ssl://u@a:1/n?dlq=x stomp+ssl://u@b/n?dlq=x",
	} {
		if got := strings.Join(hostlist.Split(list), " "); got != want {
			t.Errorf("%s: got %s, want %s", list, got, want)
		}
	}
}
