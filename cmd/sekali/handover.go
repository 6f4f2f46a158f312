package main

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// sender is who publishes the letters of a redrive: this process, or their service. A dry run may have neither.
type sender struct {
	broker  *broker // nil if the service does
	service port.Service
}

// sender chooses it for the letters of f.
func (a *app) sender(ctx context.Context, l *openLetters, f dlq.Filter, dryRun bool) (sender, error) {
	b, err := a.namedBroker()
	if err != nil {
		return sender{}, err
	}

	if !b.sendsCopies() {
		b = nil
	}

	name, err := letters.HandOver(ctx, a.lettersSystem(l, nil), f, b.name())
	if err != nil {
		return sender{}, l.explain(err)
	}
	if name == "" && f.VirtualHost != "" && f.VirtualHost != b.name() { // or b would get its own queue of that name
		isVirtualHost, err := letters.IsVirtualHost(ctx, a.lettersSystem(l, nil), f)
		if err != nil {
			return sender{}, l.explain(err)
		}
		if isVirtualHost && b != nil {
			return sender{}, usagef("--queue is in virtual host %q: give the URL of that virtual host", f.VirtualHost)
		}
		if !isVirtualHost {
			name = f.VirtualHost
		}
	}
	if !letters.ServiceSends(name) && b == nil && dryRun {
		return sender{}, nil
	}
	if name == "" && b == nil { // the letters of a Watermill handler have its name, which is rarely the broker's queue
		if unknown, _ := names.UnknownInLetters(ctx, &l.System, f, names.Flag); unknown != nil {
			return sender{}, usagef("%s. If its letters are still on a broker, %w", unknown, errWhichBroker)
		}
	}

	return a.senderOn(ctx, name, b)
}

// senderOfRun chooses it for a run that continues.
func (a *app) senderOfRun(ctx context.Context, l *openLetters, run dlq.Run) (sender, error) {
	b, err := a.namedBroker()
	if err != nil {
		return sender{}, err
	}
	if !b.sendsCopies() {
		b = nil
	}

	name, err := letters.HandOverRun(ctx, a.lettersSystem(l, nil), run, b.name())
	if err != nil {
		return sender{}, l.explain(err)
	}

	return a.senderOn(ctx, name, b)
}

// senderOn returns the service on the broker of this name. Without a name, it returns b.
func (a *app) senderOn(ctx context.Context, name string, b *broker) (sender, error) {
	switch {
	case letters.ServiceSends(name):
		return sender{service: port.Service{Broker: name, Wait: a.flags.timeout}}, nil
	case !b.sendsCopies():
		return sender{}, usagef("%w. For letters of a program without a service on another broker than RabbitMQ, "+
			"call Letters.Redrive in that program, with its publisher", errWhichBroker)
	}

	return sender{broker: b}, b.connect(ctx)
}

// host is the virtual host or broker whose letters it can send, or "".
func (s sender) host() string {
	if s.broker != nil {
		return s.broker.name()
	}

	return s.service.Broker
}

func (s sender) publisher() transport.Publisher {
	if s.broker != nil {
		return port.Queues(s.broker.port)
	}

	return s.service
}

// of lets a system find the queues of the sender.
func (s sender) of(system *system.System) *system.System {
	system.Host = s.host()
	return system
}

// unattended ends the command for a run that is still recorded for its service.
func (a *app) unattended(l *openLetters, run dlq.Run, err error) error {
	next := advice.Textf("To follow it: %s; to end it: %s",
		advice.DLQRedrive.Flag("--resume", run.ID), advice.DLQRedrive.Flag("--cancel", run.ID).Why())
	if !errors.Is(err, port.ErrNotTaken) {
		a.stderr.Linef("sekali: run %s was not stopped: its service goes on with it. %s", run.ID, next)
		return l.explain(err)
	}

	a.out.Object(l.runOut(run), func() {
		a.out.Linef("Run %s: not finished, %s sent so far.", run.ID, plural(run.Sent, "letter"))
	})

	return leftf("the instance that sent run %s has stopped, and no other has continued within %s (--timeout). The run "+
		"continues as soon as one starts. %s", run.ID, a.flags.timeout, next)
}

// notTaken ends the command for a run that is paused because no instance has taken it.
func (a *app) notTaken(l *openLetters, run dlq.Run) error {
	a.out.Object(l.runOut(run), func() {
		a.out.Linef("Run %s: paused, %s sent so far.", run.ID, plural(run.Sent, "letter"))
	})

	if len(run.Queues) > 1 { // an older release or another sender has begun it
		return leftf("run %s is paused, because no instance handles all of its queues %q: begin a new redrive, which "+
			"has a run for each queue", run.ID, run.Queues)
	}

	return leftf("run %s is paused, because no instance that handles queue %q has taken it within %s (--timeout), so its "+
		"letters stay. Start one, then %s; if the handler was removed, discard the letters, or give them another queue",
		run.ID, run.Queues[0], a.flags.timeout, advice.DLQRedrive.Flag("--resume", run.ID))
}
