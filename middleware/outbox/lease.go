package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/port"
	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/middleware"
)

// leaseTime is how long a relay may send without a renewal.
const leaseTime = 5 * time.Second

// lease chooses one relay. If two of them send for a moment, they send the same messages twice, with the
// same ids.
type lease struct {
	db             *sqldb.DB
	id             int64
	holder, target string
	renewed        time.Time
	wrapped        bool // the target has no method VirtualHost of its own
}

var errOtherTarget = errors.New("another relay sends the messages of this outbox to another broker")

// renew reports whether this relay may send.
func (l *lease) renew(ctx context.Context) (leads bool, err error) {
	if time.Since(l.renewed) < leaseTime/3 {
		return true, nil
	}
	began := time.Now()
	l.renewed = time.Time{}
	err = l.db.Write(ctx, func(q *sqldb.Tx) error {
		var holder, target string
		var free bool
		found := q.One([]any{&holder, &target, &free}, "SELECT holder, target, until NOT BETWEEN now() AND ? FROM sekali_outbox_relay WHERE id = ? FOR UPDATE", 2*leaseTime, l.id) // the clock may have been wrong
		leads = !found || free || holder == l.holder
		if l.wrapped && target == unnamedTarget && !free { // older releases name it so, and accept no other name
			l.target = target
		}
		switch {
		case q.Err != nil:
			return q.Err
		case !found:
			q.Exec("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (?, ?, ?, ?)", l.id, l.holder, l.target, leaseTime)
		case leads:
			q.Exec("UPDATE sekali_outbox_relay SET holder = ?, target = ?, until = ? WHERE id = ?", l.holder, l.target, leaseTime, l.id)
		case target != l.target:
			return fmt.Errorf("%w: it sends to %s, this one to %s; give all relays the same target", errOtherTarget, target, l.target)
		default:
			return l.checkRouting(holder)
		}
		return nil
	})
	if err != nil || !leads {
		return false, err
	}
	l.renewed = began
	return true, nil
}

// release lets another relay take over at once.
func (l *lease) release(ctx context.Context) {
	if l.renewed.IsZero() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finish)
	defer cancel()
	_ = l.db.Write(ctx, func(q *sqldb.Tx) error { // if it fails, the lease ends by itself
		q.Exec("DELETE FROM sekali_outbox_relay WHERE id = ? AND holder = ?", l.id, l.holder)
		return nil
	})
}

// Target says where the relay that runs now sends messages, as a text for operators. It is empty if no
// relay runs. If a relay crashed, that is known after a minute.
func (o *Outbox) Target(ctx context.Context) (target string, err error) {
	whose := "id > 0"
	if o.owner.name != "" {
		whose = fmt.Sprint("id = ", o.owner.leaseID())
	}

	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		// While the broker is away, a relay waits for it longer than its lease.
		q.One([]any{&target}, "SELECT target FROM sekali_outbox_relay WHERE "+whose+" AND until > ? ORDER BY id LIMIT 1", -time.Minute)
	})
	return target, err
}

const unnamedTarget = "another publisher"

// nameOf tells brokers apart, as far as their publisher does.
func nameOf(target middleware.Confirmed) string {
	if t, ok := target.(port.Named); ok {
		return fmt.Sprintf("broker %q", t.Name)
	}
	if t, ok := middleware.PublisherAs[middleware.VirtualHoster](target); ok {
		return fmt.Sprintf("RabbitMQ, virtual host %q", t.VirtualHost())
	}
	return unnamedTarget
}
