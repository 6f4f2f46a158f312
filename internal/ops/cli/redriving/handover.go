package redriving

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// Sender is who publishes the letters of a redrive: this process, or their service. A dry run may have neither.
type Sender struct {
	Broker  *brokers.Broker // nil if the service does
	service port.Service
}

// sender chooses it for the letters of f.
func sender(ctx context.Context, a *invocation.App, l *databases.Letters, f dlq.Filter, dryRun bool) (Sender, error) {
	b, err := brokers.Named(a)
	if err != nil {
		return Sender{}, err
	}

	if !b.SendsCopies() {
		b = nil
	}

	name, err := letters.HandOver(ctx, systems.ForLetters(a, l, nil), f, b.Name())
	if err != nil {
		return Sender{}, l.Explain(err)
	}
	if name == "" && f.VirtualHost != "" && f.VirtualHost != b.Name() { // or b would get its own queue of that name
		isVirtualHost, err := letters.IsVirtualHost(ctx, systems.ForLetters(a, l, nil), f)
		if err != nil {
			return Sender{}, l.Explain(err)
		}
		if isVirtualHost && b != nil {
			return Sender{}, exit.Usagef("--queue is in virtual host %q: give the URL of that virtual host", f.VirtualHost)
		}
		if !isVirtualHost {
			name = f.VirtualHost
		}
	}
	if !letters.ServiceSends(name) && b == nil && dryRun {
		return Sender{}, nil
	}
	if name == "" && b == nil { // the letters of a Watermill handler have its name, which is rarely the broker's queue
		if unknown, _ := names.UnknownInLetters(ctx, &l.System, f, names.Flag); unknown != nil {
			return Sender{}, exit.Usagef("%s. If its letters are still on a broker, %w", unknown, brokers.ErrWhichBroker)
		}
	}

	return senderOn(ctx, a, name, b)
}

// SenderOfRun chooses it for a run that continues.
func SenderOfRun(ctx context.Context, a *invocation.App, l *databases.Letters, run dlq.Run) (Sender, error) {
	b, err := brokers.Named(a)
	if err != nil {
		return Sender{}, err
	}
	if !b.SendsCopies() {
		b = nil
	}

	name, err := letters.HandOverRun(ctx, systems.ForLetters(a, l, nil), run, b.Name())
	if err != nil {
		return Sender{}, l.Explain(err)
	}

	return senderOn(ctx, a, name, b)
}

// senderOn returns the service on the broker of this name. Without a name, it returns b.
func senderOn(ctx context.Context, a *invocation.App, name string, b *brokers.Broker) (Sender, error) {
	switch {
	case letters.ServiceSends(name):
		return Sender{service: port.Service{Broker: name, Wait: a.Flags.Timeout}}, nil
	case !b.SendsCopies():
		return Sender{}, exit.Usagef("%w. For letters of a program without a service on another broker than RabbitMQ, "+
			"call Letters.Redrive in that program, with its publisher", brokers.ErrWhichBroker)
	}

	return Sender{Broker: b}, b.Connect(ctx)
}

// host is the virtual host or broker whose letters it can send, or "".
func (s Sender) host() string {
	if s.Broker != nil {
		return s.Broker.Name()
	}

	return s.service.Broker
}

// Publisher returns what publishes the copies: the broker, or else the consumer's service.
func (s Sender) Publisher() transport.Publisher {
	if s.Broker != nil {
		return port.Queues(s.Broker.Port)
	}

	return s.service
}

// Of lets a system find the queues of the sender.
func (s Sender) Of(system *system.System) *system.System {
	system.Host = s.host()
	return system
}

// unattended ends the command for a run that is still recorded for its service.
func unattended(a *invocation.App, l *databases.Letters, run dlq.Run, err error) error {
	next := advice.Textf("To follow it: %s; to end it: %s",
		advice.DLQRedrive.Flag("--resume", run.ID), advice.DLQRedrive.Flag("--cancel", run.ID).Why())
	if !errors.Is(err, port.ErrNotTaken) {
		a.Stderr.Linef("sekali: run %s was not stopped: its service goes on with it. %s", run.ID, next)
		return l.Explain(err)
	}

	a.Out.Object(RunOut(l, run), func() {
		a.Out.Linef("Run %s: not finished, %s sent so far.", run.ID, advice.Plural(run.Sent, "letter"))
	})

	return exit.Leftf("the instance that sent run %s has stopped, and no other has continued within %s (--timeout). The run "+
		"continues as soon as one starts. %s", run.ID, a.Flags.Timeout, next)
}

// notTaken ends the command for a run that is paused because no instance has taken it.
func notTaken(a *invocation.App, l *databases.Letters, run dlq.Run) error {
	a.Out.Object(RunOut(l, run), func() {
		a.Out.Linef("Run %s: paused, %s sent so far.", run.ID, advice.Plural(run.Sent, "letter"))
	})

	if len(run.Queues) > 1 { // an older release or another sender has begun it
		return exit.Leftf("run %s is paused, because no instance handles all of its queues %q: begin a new redrive, which "+
			"has a run for each queue", run.ID, run.Queues)
	}

	return exit.Leftf("run %s is paused, because no instance that handles queue %q has taken it within %s (--timeout), so its "+
		"letters stay. Start one, then %s; if the handler was removed, discard the letters, or give them another queue",
		run.ID, run.Queues[0], a.Flags.Timeout, advice.DLQRedrive.Flag("--resume", run.ID))
}
