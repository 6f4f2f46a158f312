package redrive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/status"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// PublishTimeout limits one publish of a batch.
	PublishTimeout = 30 * time.Second
	// sendTries of a letter whose publish gets no answer, while others get one.
	sendTries = 3
	// The waits while the broker is away.
	awayFirst = 200 * time.Millisecond
	awayLimit = 15 * time.Second
)

// item is a letter that is being sent.
type item struct {
	*dead.Letter
	step

	err error // of the publish
}

func letters(items []*item) []*dead.Letter {
	all := make([]*dead.Letter, len(items))
	for i, it := range items {
		all[i] = it.Letter
	}
	return all
}

// send publishes letters that are marked, until the broker has answered for each. If it has to
// stop, they stay in Sending. If it answers for none, that is taken for an outage.
func (r *Runner) send(ctx context.Context, items []*item) error {
	waits := backoff.New(awayFirst, awayLimit)
	answered, giveUp := len(items) == 0, time.Now().Add(r.Config.Lease/2)
	for try := 1; len(items) > 0; try++ {
		if err := r.publish(ctx, items); err != nil {
			return err
		}
		answered = answered || slices.ContainsFunc(items, (*item).answered)
		enough := try >= sendTries && (answered || time.Now().After(giveUp))
		var done, again []*item
		closed := false
		for _, it := range items {
			switch result := broker.ResultOf(it.err); {
			case it.answered():
				done = append(done, it)
			case result == broker.NotSent && errors.Is(it.err, broker.ErrClosed):
				closed = true
			case result == broker.NotSent:
				again = append(again, it)
				try, giveUp = 0, time.Now().Add(r.Config.Lease/2) // the letters are not at fault
			case it.Key == "" && it.given == "" || enough: // without a key, no consumer recognises a copy
				r.unanswered = it.err
				done = append(done, it)
			default:
				again = append(again, it)
			}
		}
		if err := r.store(ctx, done); err != nil {
			return err
		}
		switch {
		case closed:
			return errors.New("the publisher was closed")
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case len(again) == 0:
		case try == 0, try == sendTries:
			r.warnWaiting(ctx, again)
			fallthrough
		default:
			if err := backoff.Sleep(ctx, waits.Next()); err != nil {
				return err
			}
		}
		items = again
	}
	if !answered {
		return r.unconfirmed()
	}
	return nil
}

// warnWaiting adds the state of a consumer that takes no messages, because a Pub/Sub in this process waits for it.
func (r *Runner) warnWaiting(ctx context.Context, items []*item) {
	first := items[0]
	facts := []any{"run", r.Run.ID, "letters", len(items), "err", first.err}

	all, _ := status.Queues(ctx, r.l.Table, nil) // the warning does not depend on it
	at := slices.IndexFunc(all, func(s status.Status) bool {
		return s.Consumer == first.Consumer && (s.State == status.StoppedItself || s.State == status.PausedByOperator)
	})
	if at < 0 {
		r.l.Logger.WarnContext(ctx, "the broker accepts no letters, so the redrive waits for it", facts...)
		return
	}

	facts = append(facts, "consumer", first.Consumer, "state", all[at].State, "why", all[at].Why)
	r.l.Logger.WarnContext(ctx, "the redrive waits until its letters are accepted", facts...)
}

func (it *item) answered() bool {
	result := broker.ResultOf(it.err)
	return result == broker.Confirmed || result == broker.Refused
}

// unconfirmed is the error of a run that has letters in Sending.
func (r *Runner) unconfirmed() error {
	if r.unanswered == nil {
		return port.ErrUnconfirmed
	}
	return fmt.Errorf("%w: %w", r.unanswered, port.ErrUnconfirmed)
}

// publish sends letters to their queues, many at once. Each item gets its error.
func (r *Runner) publish(ctx context.Context, items []*item) error {
	pctx, cancel := context.WithTimeout(ctx, r.l.PublishTimeout)
	defer cancel()
	full, err := r.l.Page(ctx, store.WithBody, " WHERE id IN ?", []any{store.IDs(letters(items))})
	if err != nil {
		return err
	}
	messages := make(map[int64]*dead.Message, len(full))
	for _, l := range full {
		messages[l.ID] = l.Message
	}
	queues := make(map[string][]*item)
	for _, it := range items {
		if messages[it.ID] == nil {
			return fmt.Errorf("letter %d: %w", it.ID, store.ErrNoLetter)
		}
		queues[it.Queue] = append(queues[it.Queue], it)
	}
	for _, queue := range slices.Sorted(maps.Keys(queues)) {
		items := queues[queue]
		sortLanes(items, messages)
		r.warnHiddenHost(items[0].VirtualHost)
		out := make([]*message.Message, len(items))
		for i, it := range items {
			out[i] = it.message(context.WithoutCancel(ctx), messages[it.ID], r.Config.Ramp)
		}
		if err := r.checkMayPublish(ctx); err != nil {
			return err
		}
		errs := r.pub.PublishEach(letter.ToQueue(pctx, queue), queue, out...)
		for i, it := range items {
			if it.err = errors.New("the publisher returned no result"); i < len(errs) {
				it.err = errs[i]
			}
		}
	}
	return nil
}

// store stores what became of letters, and renews the lease. If a letter has died again already,
// its row is not in Sending any more and stays as it is.
func (r *Runner) store(ctx context.Context, done []*item) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	counts := r.Run.Counts
	var lost error
	err := r.l.Write(ctx, func(q *store.Tx) error {
		r.Run.Counts = counts.clone()
		lost = r.keep(q) // what the broker said is stored all the same
		locked := q.Lock(letters(done))
		var confirmed []int64
		var events []store.Event
		for _, it := range done {
			is := locked[it.ID]
			here := is != nil && is.State == dead.Sending && is.Run == r.Run.ID
			e := store.Event{Letter: it.ID, What: "sent", State: dead.Sent, Run: r.Run.ID}
			switch {
			case it.err == nil:
				r.Run.Sent++
				if here {
					confirmed = append(confirmed, it.ID)
				}
			case broker.ResultOf(it.err) == broker.Refused:
				r.Run.Failed++
				e.What, e.State, e.Text = "failed", dead.Waiting, it.err.Error()
				if !here {
					break
				}
				if merged := q.Wait(it.ID, dead.ClaimIdentity(it.Letter), []store.Field{store.Set("run_id", ""), store.Set("sent_key", "")}); merged != 0 {
					e.State, e.Text = dead.Resolved, store.MergedText(merged)+": "+e.Text
				}
			default:
				r.Run.Unconfirmed++
				e.What, e.State, e.Text = "unconfirmed", dead.Sending, it.err.Error()
			}
			if here {
				events = append(events, e)
			}
		}
		if len(confirmed) > 0 {
			q.Exec("UPDATE sekali_dead_letters SET state = ?, redrives = redrives + 1, changed_at = now() WHERE id IN ?", dead.Sent, confirmed)
		}
		q.Log(events...)
		if lost != nil { // the row of the run belongs to the process that has paused or taken it
			return countLateSent(q, r.Run.ID, len(confirmed)) // the letters are committed, and lost is returned below
		}
		return r.save(q)
	})
	if err != nil {
		r.Run.Counts = counts
		return fmt.Errorf("store the results of %d letters, which stay in sending: %w", len(done), err)
	}
	return lost
}

// carried are the headers of ours that a letter takes along. The facts of its death are not
// among them: it begins anew.
var carried = []string{
	wire.HeaderHistory, wire.HeaderUserID, wire.HeaderExpiration, wire.HeaderDropped, wire.HeaderKey, wire.HeaderReplay,
	wire.HeaderLane, wire.HeaderLaneValues,
}

// message makes the message of a redrive: the body, the properties and the headers of the
// letter with their types. letter.Outgoing says what is left out.
func (it *item) message(ctx context.Context, m *dead.Message, trial bool) *message.Message {
	m, headers := dead.Original(it.Letter, m)
	out := message.NewMessage(m.UUID, m.Body)
	for _, name := range []string{wire.PoisonReason, wire.PoisonTopic, wire.PoisonHandler, wire.PoisonSubscriber} {
		delete(headers, name)
	}
	// A letter that is sent as new is not older than any restore. If an earlier run has given the key, it may be.
	if headers[wire.HeaderFirstTime] != nil && it.asNew {
		headers[wire.HeaderFirstTime] = wire.FormatFirstTime(time.Now())
	}
	ported := !dead.StoredOf(it.Letter).AMQP && (dead.Header(m, copyid.Header) != "" || it.VirtualHost != "") // see inbound.Delivery.Ported
	for name, v := range headers {
		ofDelivery := wire.Broker(name) && (!ported || !wire.Routing(name))
		if text, ok := letter.Text(v); ok && !wire.Ours(name) && !ofDelivery && name != dead.UUIDHeader {
			out.Metadata[name] = text
		}
	}
	for _, name := range carried {
		if text := dead.Header(m, name); text != "" {
			out.Metadata[name] = text
		}
	}
	died := ""
	if it.Reason == dead.Failed || it.Reason == dead.Poisoned { // other deaths are in x-death, which letter.Outgoing reads
		died = verdict.Stamp(dead.Died(it.Letter)) + " " + string(it.Reason) + " " + strconv.Quote(it.Queue) + " " + strconv.Itoa(max(1, it.Attempts)) + "\n"
	}
	out.Metadata[wire.HeaderHistory] = letter.CutHistory(died + out.Metadata[wire.HeaderHistory])
	out.Metadata[wire.HeaderRedrive] = strconv.FormatInt(it.ID, 10)
	if trial {
		out.Metadata[wire.HeaderTrial] = "1"
	}
	if it.given != "" {
		out.Metadata[wire.HeaderKey] = wire.GivenKey(it.Consumer, it.given)
	}
	if dead.StoredOf(it.Letter).AMQP {
		maps.Copy(out.Metadata, dead.Metadata(m, it.Queue))
		if exchange, key, ok := dead.RouteOf(m, it.Queue); ok {
			out.Metadata[wire.HeaderQueue] = it.Queue
			out.Metadata[wire.HeaderExchange], out.Metadata[wire.HeaderRoutingKey] = exchange, key
			ctx = letter.Resend{KeepRoutingKey: it.plain}.In(ctx)
		}
		ctx = inbound.WithAMQP(ctx, &inbound.AMQP{Queue: it.Queue, RoutingKey: it.Queue, Properties: m.Properties, Headers: headers, Body: m.Body})
	} else if route := dead.Header(m, wire.HeaderRoutingKey); route != "" { // see broker.SetDelivery
		out.Metadata[wire.HeaderQueue], out.Metadata[wire.HeaderRoutingKey] = it.Queue, route
	}
	if ported {
		copyid.Mark(out)
		copyid.Renew(out)
	}
	out.SetContext(letter.ToQueue(ctx, it.Queue))
	return out
}

// warnHiddenHost warns once if a letter of a virtual host may be sent to another one.
func (r *Runner) warnHiddenHost(host string) {
	if host == "" || r.Config.Filter.VirtualHost != "" || r.warnedHost {
		return
	}
	r.warnedHost = true
	r.l.Logger.Warn("the publisher hides its virtual host, so it gets the letters of all hosts: "+
		"set Filter.VirtualHost, or give its wrapper the method Unwrap() broker.Publisher", "run", r.Run.ID)
}
