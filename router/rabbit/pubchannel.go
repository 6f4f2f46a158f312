package rabbit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// pubChannel is one AMQP channel in confirm mode.
//
// The client announces a returned message before its confirm, on another Go channel. The
// channel of returns has as many places as there are slots, so the client never waits to
// announce one. A slot is free only after the returns were read, so none is missed.
type pubChannel struct {
	ch       *amqp.Channel
	frameMax int
	slots    chan struct{}
	requests chan *request // never full, because each request has a slot
	returns  <-chan amqp.Return
	quit     chan struct{}
	idle     chan struct{} // closed when the writer has ended
	dead     chan struct{} // closed when reason and refused are set
	reason   *amqp.Error   // why the broker closed the channel; nil if we closed it
	refused  *request      // the message for which it did; nil if that is not known
	lost     atomic.Int64  // messages whose confirm did not come in time

	sent uint64 // messages; only the writer uses it

	mu      sync.Mutex
	flying  []*request // in the order of writing
	strange bool       // a return belongs to no message: confirms prove nothing
}

// request is one message on its way.
type request struct {
	out     *outgoing
	taken   atomic.Bool   // by the writer, or back by the caller
	number  uint64        // in the order of writing
	written chan struct{} // closed when confirm or err is set
	confirm *amqp.DeferredConfirmation
	err     error // errRetry, or an error of the write
	ret     *amqp.Return
	unsure  bool // a return may belong to this one
}

func newPubChannel(conn *amqp.Connection, window int) (*pubChannel, error) {
	ch, err := conn.Channel()
	if err != nil {
		return nil, fmt.Errorf("open channel: %w", err)
	}
	p := &pubChannel{
		ch: ch, frameMax: conn.Config.FrameSize,
		slots: make(chan struct{}, window), requests: make(chan *request, window),
		returns: ch.NotifyReturn(make(chan amqp.Return, window)),
		quit:    make(chan struct{}), idle: make(chan struct{}), dead: make(chan struct{}),
	}
	closes := ch.NotifyClose(make(chan *amqp.Error, 1))
	if err := ch.Confirm(false); err != nil {
		_ = ch.Close()
		return nil, fmt.Errorf("turn on confirms: %w", err)
	}
	go func() {
		defer close(p.dead)
		if p.reason = <-closes; p.reason == nil {
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if i := slices.IndexFunc(p.flying, p.blamed); i >= 0 {
			p.refused = p.flying[i]
		}
	}()
	go p.write()
	return p, nil
}

// write is the only goroutine that publishes. A write hangs if the broker has stopped
// reading, and must not delay the deadlines of callers. It also closes the channel, because
// a close must not come between the frames of a message.
func (p *pubChannel) write() {
	defer close(p.idle)
	for {
		select {
		case r := <-p.requests:
			if r.taken.CompareAndSwap(false, true) {
				p.writeOne(r)
			} else {
				<-p.slots // its caller took it back
			}
		case <-p.dead:
			return
		case <-p.quit:
			_ = p.ch.Close()
			return
		}
	}
}

func (p *pubChannel) writeOne(r *request) {
	defer close(r.written)
	if p.ch.IsClosed() {
		r.err = errRetry
		return
	}
	p.sent++
	r.number = p.sent
	p.mu.Lock()
	p.flying = append(p.flying, r)
	p.mu.Unlock()
	r.confirm, r.err = p.ch.PublishWithDeferredConfirm(r.out.exchange, r.out.key, !r.out.optional, false, r.out.Publishing)
}

// notWritten marks a request that the writer left behind when it ended.
func (p *pubChannel) notWritten(r *request) {
	select {
	case <-r.written:
	default:
		r.err = errRetry
		close(r.written)
	}
}

// outcome returns the result of a request that is confirmed or never will be, and frees its
// slot.
func (p *pubChannel) outcome(r *request) error {
	defer func() { <-p.slots }()
	if errors.Is(r.err, errRetry) {
		return r.err
	}
	acked, dead := r.err == nil && r.confirm.Acked(), false
	if !acked && p.ch.IsClosed() {
		<-p.dead // the client gives the reason before it gives up the confirms
		dead = true
	}
	p.mu.Lock()
	p.sortReturns()
	if i := slices.Index(p.flying, r); i >= 0 {
		p.flying = slices.Delete(p.flying, i, i+1)
	}
	ret, unsure := r.ret, r.unsure || p.strange
	p.mu.Unlock()
	if acked && ret == nil && !unsure {
		return nil
	}

	to := fmt.Sprintf("exchange %q, routing key %q", r.out.exchange, r.out.key)
	switch {
	case ret != nil:
		return fmt.Errorf("%s: %w (%s)", to, ErrUnroutable, ret.ReplyText)
	case unsure:
		return fmt.Errorf("%w: a message like it was returned", ErrUnknown)
	case !dead && r.err != nil:
		return fmt.Errorf("%w: %w", ErrUnknown, r.err) // a part of it may have been sent
	case !dead:
		return fmt.Errorf("%s: %w: %w", to, ErrRefused, broker.ErrFull)
	case p.reason == nil:
		return fmt.Errorf("%w: %w", ErrUnknown, ErrClosed)
	case p.refused == nil || r.number < p.refused.number:
		return fmt.Errorf("%w: %w", ErrUnknown, p.reason)
	case !p.blamed(r):
		return errRetry // the broker ignored everything after the message that it refused
	case p.reason.Code == amqp.NotFound:
		return fmt.Errorf("%s: %w: %w", to, ErrNoExchange, p.reason)
	case strings.HasPrefix(p.reason.Reason, tooLarge):
		return fmt.Errorf("%s: %w: %w", to, ErrTooLarge, p.reason)
	case p.reason.Code == amqp.AccessRefused && r.out.exchange == "":
		return fmt.Errorf(`%s: %w: %w: give the user the write permission on "amq.default"`, to, ErrRefused, p.reason)
	}
	return fmt.Errorf("%s: %w: %w", to, ErrRefused, p.reason)
}

// tooLarge begins the broker's reply to such a message.
const tooLarge = "PRECONDITION_FAILED - message size "

// blamed reports whether the broker closed the channel because of a message like r. It then names the exchange, the
// routing key, the size, or the property that it does not allow. It also names the user and the virtual host, so a name
// counts only in its place. If no message is blamed, the outcome of all is unknown.
func (p *pubChannel) blamed(r *request) bool {
	reason := p.reason.Reason
	names := func(what, name string) bool { return name != "" && strings.Contains(reason, what+" '"+name+"'") }
	switch p.reason.Code {
	case amqp.NotFound, amqp.AccessRefused:
		const topic = "access to topic '" // a user may send only some routing keys
		other := strings.Contains(reason, topic) && !strings.Contains(reason, topic+r.out.key+"' in exchange")
		return !other && names("exchange", cmp.Or(r.out.exchange, "amq.default"))
	case amqp.PreconditionFailed:
		return names("user_id property set to", r.out.UserId) || names("invalid expiration", r.out.Expiration) ||
			strings.HasPrefix(reason, tooLarge+strconv.Itoa(len(r.out.Body))+" ")
	}
	return false
}

// abandon is for a caller that gives up. It returns true if the message was not written and
// never will be. Otherwise the slot is freed when the result is known.
func (p *pubChannel) abandon(r *request) (unsent bool) {
	if r.taken.CompareAndSwap(false, true) {
		return true
	}
	go func() {
		<-r.written
		if r.err == nil {
			<-r.confirm.Done()
		}
		_ = p.outcome(r)
	}()
	return false
}

func (p *pubChannel) close() {
	close(p.quit)
	select {
	case <-p.idle:
	case <-time.After(goodbyeWait):
	}
}
