package rabbit

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// declaration is what AMQP shows of how a queue was declared. It never includes the queue's policies.
type declaration struct {
	// lasts says that the queue is durable, and has neither auto-delete nor x-expires.
	lasts bool
	// hidden says that the user lacks the configure permission, so nothing is known.
	hidden bool
	// quorum has all arguments of a quorum queue that lasts. It is nil for other queues.
	quorum amqp.Table
	// partial says that the queue lasts, but that the broker's replies did not show its type and all arguments.
	partial bool
}

// inequivalent finds the name of the argument in which a declaration differs from its queue, and the queue's value with
// its type. The broker cuts a long reply off, and the value is then missing.
var inequivalent = regexp.MustCompile(`inequivalent arg '([^']+)'(?:.* but current is the value '(.*)' of type '(\w+)')?`)

// readDeclaration finds out how an existing queue was declared.
//
// AMQP shows this only by refusing another declaration, and the refusal names the first difference. So this declares a
// durable quorum queue, and corrects one argument after the other until the broker agrees. The broker compares the flags
// first, and then x-expires, but on a quorum queue it compares the dead letter arguments in between.
func (l *link) readDeclaration(ctx context.Context, queue string) (declaration, error) {
	return l.readDeclarationFrom(ctx, queue, l.owner.quorumArguments(queue))
}

// readArguments returns all arguments of a lasting queue of either type, or nil if they cannot be read.
func (l *link) readArguments(ctx context.Context, queue string) amqp.Table {
	// RabbitMQ 3 tells a queue that was declared as classic from one without a type.
	for _, guess := range []amqp.Table{l.owner.quorumArguments(queue), {"x-queue-type": "classic"}, {}} {
		declared, _ := l.readDeclarationFrom(ctx, queue, guess)
		if hasOtherType := declared.lasts && !declared.partial && declared.quorum == nil; !hasOtherType {
			return declared.quorum
		}
	}

	return nil
}

// readDeclarationFrom begins with a guess of the arguments, which it changes. Their type stands for "quorum" in the result.
func (l *link) readDeclarationFrom(ctx context.Context, queue string, args amqp.Table) (declaration, error) {
	ctx, cancel := context.WithTimeout(ctx, repairTimeout)
	defer cancel()

	corrected := make(map[string]bool)
	for {
		err := l.redeclare(ctx, queue, args)
		if err == nil {
			return declaration{lasts: true, quorum: args}, nil
		}
		if isCode(err, amqp.AccessRefused) {
			return declaration{hidden: true}, nil
		}
		refusal, refused := errors.AsType[*amqp.Error](err)
		if !refused {
			return declaration{}, err
		}
		difference := inequivalent.FindStringSubmatch(refusal.Reason)
		if difference == nil {
			return declaration{}, err
		}

		name := difference[1]
		switch name {
		case "durable", "auto_delete", "x-expires":
			return declaration{}, nil
		case "x-queue-type":
			return declaration{lasts: true}, nil
		}

		value, readable := argumentValue(difference[2], difference[3])
		if !readable || corrected[name] {
			passedExpiry := !strings.HasPrefix(name, "x-dead-letter-")
			return declaration{lasts: passedExpiry, partial: passedExpiry}, nil
		}
		args[name] = value
		corrected[name] = true
	}
}

// argumentValue converts a value in the broker's reply. kind is the broker's name of its type.
func argumentValue(text, kind string) (value any, readable bool) {
	switch kind {
	case "longstr":
		return text, true
	case "bool":
		return text == "true", true
	}

	number, err := strconv.ParseInt(text, 10, 64) // the broker compares all integer types as equal
	return number, err == nil
}

// quorumArguments returns the arguments with which this connection has declared a quorum queue, or else only the type.
// Each wrong guess puts an error into the broker's log.
func (c *Connection) quorumArguments(queue string) amqp.Table {
	stored, _ := c.quorumQueues.Load(queue)
	if args, known := stored.(amqp.Table); known {
		return maps.Clone(args)
	}
	return amqp.Table{"x-queue-type": "quorum"}
}

// redeclare declares a queue as durable, but only if it exists.
func (l *link) redeclare(ctx context.Context, queue string, args amqp.Table) error {
	return l.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		if _, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil); err != nil {
			return err
		}
		_, err := ch.QueueDeclare(queue, true, false, false, false, args)
		return err
	})
}

// mayLast reports whether the queue can do without a consumer. A user who cannot create the queue relies on that.
func (d declaration) mayLast() bool { return d.lasts || d.hidden }

// returnsAreHarmless reports whether the queue is known to last, and to put returned messages back in their places.
func (d declaration) returnsAreHarmless() bool {
	return d.lasts && !d.partial && !d.hasLowLimit() && !d.delaysReturns()
}

func (d declaration) mayBeQuorum() bool { return d.quorum != nil || d.hidden }

// isSharedQuorum reports whether the queue is known to be a quorum queue that delivers to all its consumers at once.
func (d declaration) isSharedQuorum() bool {
	singleActive, _ := d.quorum[amqp.SingleActiveConsumerArg].(bool)
	return d.quorum != nil && !singleActive
}

// hasLowLimit reports whether the delivery limit would drop a message before it is renewed.
func (d declaration) hasLowLimit() bool {
	limit, declared := d.deliveryLimit()
	return declared && limit >= 0 && limit < letter.RenewAt
}

func (d declaration) deliveryLimit() (limit int64, declared bool) {
	return letter.Int(d.quorum["x-delivery-limit"])
}

// delaysReturns reports whether the queue was declared with a delayed retry.
func (d declaration) delaysReturns() bool {
	info := queueInfo{Arguments: queueSettings(d.quorum)}
	return info.delaysReturns()
}
