package contract

import (
	"cmp"
	"context"
	"log/slog"
	"reflect"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// The path "exchange" has one queue. The jobs reach it through one exchange, by a pattern or by the routing keys of their
// types. Their events reach it through another exchange, with a key that matches the jobs' pattern, too.
const (
	jobExchange  = "bank"
	doneExchange = "ledger"
)

// serviceOnExchanges names the queue after the jobs, as the other paths do.
func serviceOnExchanges(ctx context.Context, p *program) (application, error) {
	c := p.serviceConfig()
	fields := reflect.ValueOf(&c).Elem() // the flag -against compiles this file with releases that lack them
	fields.FieldByName("Exchange").SetString(jobExchange)
	fields.FieldByName("Queue").SetString(p.Prefix + jobs.Name)

	app, err := service.Open(ctx, p.database(), p.Address, c)
	if err != nil {
		return application{}, err
	}

	suffix := "@" + doneExchange
	if p.Numbered { // the events have no numbers, so they need a plain queue
		suffix = "@"
	}
	a := p.adopt(app)
	emit := a.emit
	a.emit = func(ctx context.Context, topic service.Topic[job], j job) error {
		topic.Name += suffix
		return emit(ctx, topic, j)
	}
	if p.Task == nil {
		p.bindBank(suffix)
	}

	return a, nil
}

func (p *program) bindBank(doneSuffix string) {
	routes := p.routes()
	work := routes[0]
	record := routes[1]
	options := p.optionsOf(work)
	options.IgnoreOtherTypes = p.IgnoreOtherTypes
	key := func(word string) service.Topic[job] { return service.Topic[job]{Name: work.topic + "." + word} }

	switch {
	case p.Overlaps:
		p.bindOverlapping(key, work, options)
	case p.Release == untyped:
		service.Handle(p.app, key("*"), work.handle, options)
	case p.Release == oldRelease:
		service.Handle(p.app, key(paymentType), work.handle, options)
		fees := service.Topic[oldFee]{Name: key(feeType).Name}
		service.Handle(p.app, fees, func(context.Context, oldFee) error { return errOldFee }, options)
	case p.Release == newRelease:
		for _, kind := range []string{paymentType, feeType, refundType} {
			service.Handle(p.app, key(kind), work.handle, options)
		}
	}

	if p.Numbered {
		options = service.Options{}
	}
	service.Handle(p.app, service.Topic[job]{Name: record.topic + doneSuffix}, record.handle, options)
}

// onExchanges has a producer that sends each job with the routing key of its type.
func onExchanges(t *testing.T, at site) *server {
	s := onQueuesWithLanes(t, at)
	conn, err := rabbit.NewConnection(s.address, rabbit.ConnectionConfig{Logger: slog.New(slog.DiscardHandler)})
	testkit.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	producer, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: rabbit.TopicExchange(jobExchange, "")})
	testkit.Must(t, err)
	t.Cleanup(func() { producer.Close() })

	s.foreign = func(t *testing.T, topic string, msgs []*message.Message) {
		keys := make([]string, len(msgs))
		for i, msg := range msgs {
			keys[i] = topic + "." + cmp.Or(msg.Metadata[typeHeader], "new")
		}
		for _, err := range producer.PublishTopics(t.Context(), keys, msgs) {
			testkit.Must(t, err)
		}
	}
	s.withBinding = func(kind string, send func()) {
		ch := testkit.Channel(t, s.address)
		testkit.Must(t, ch.QueueBind(at.topic, at.topic+"."+kind, jobExchange, false, nil))
		send()
		testkit.Must(t, ch.QueueUnbind(at.topic, at.topic+"."+kind, jobExchange, nil))
	}

	return s
}
