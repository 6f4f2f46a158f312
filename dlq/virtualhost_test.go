package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// hosted is a publisher to one virtual host.
type hosted struct {
	*publisher
	host string
}

func (h hosted) VirtualHost() string { return h.host }

// Tenants with a virtual host each have queues and keys with the same names.
func TestLettersOfTwoVirtualHostsAreNotMixed(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	var letters []*dlq.Letter
	for _, host := range []string{"one", "two"} {
		m := r.died("k", "body")
		d, _ := inbound.AMQPOf(m.Context())
		d.VirtualHost = host
		letters = append(letters, r.store(m))
	}
	if letters[0].ID == letters[1].ID {
		t.Fatal("letters of two tenants were merged")
	}
	c := all()
	c.AcceptUnknown, c.Note = true, note // no consumer is registered for these queues
	run, err := r.letters.Redrive(t.Context(), hosted{r.pub, "two"}, c)
	if r.must(err); run.Sent != 1 {
		t.Errorf("%+v", run.Counts)
	}
	r.want(letters[0].ID, dlq.Waiting)
	r.want(letters[1].ID, dlq.Sent)
}
