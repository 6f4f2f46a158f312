package activemq

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// A copy of a selected message cannot return to its shared queue: its properties have become text, or were edited, so
// a neighbour's selector may match it. It goes to a private queue, which two metadata name. They are in stored retries
// and letters, so these names must not change.
const (
	metadataSelectedFrom = "sekali_selected_from" // the shared queue
	metadataSelectedBy   = "sekali_selected_by"   // the service, as one segment of a name
	privateMark          = ".sekali-for."
)

// maxSelector leaves room in the header for the IDs of messages that are passed over.
const maxSelector = 4000

// checkSelector refuses a selector that cannot work. The broker checks its syntax.
func (s *subscription) checkSelector() error {
	switch {
	case s.selector == "":
		return nil
	case len(s.selector) > maxSelector || !stomp.Carries("selector", s.selector):
		return fmt.Errorf("the Selector is no text of at most %d bytes: shorten it", maxSelector)
	case s.broker.config.Service == "":
		return errors.New("with a Selector, retries go through a queue for each service: set Config.Service")
	case s.topic == "":
		return nil
	case s.broker.virtual(s.topic) != "":
		return errors.New("only this service reads its queue of a virtual topic, so the events that the Selector " +
			"leaves would block it: remove Selector, and use IgnoreOtherTypes or inbox.Skip")
	}

	return checkName(s.privateQueue())
}

func (s *subscription) privateQueue() string { return s.queue + privateMark + s.broker.service() }

// selection returns the conditions that a message of the subscription's queue must meet.
func (s *subscription) selection() []string {
	switch {
	case s.selector == "":
		return s.conditions()
	case s.topic != "" || s.ofBroker():
		return append(s.conditions(), "("+s.selector+")")
	}

	// Another Sekali service that reads the shared queue has the same dead letter queue.
	return []string{fmt.Sprintf("(%[1]s IS NULL OR %[1]s = %[2]s)", metadataSelectedBy, jmsmeta.Quote(s.broker.service()))}
}

// markSelected notes in a received message where its copies go.
func (s *subscription) markSelected(metadata message.Metadata) {
	switch {
	case s.selector != "":
		metadata[metadataSelectedFrom] = cmp.Or(s.topic, metadata[wire.HeaderQueue])
		metadata[metadataSelectedBy] = s.broker.service()
	case s.topic != "":
		delete(metadata, metadataSelectedFrom)
		delete(metadata, metadataSelectedBy)
	}
}

// queueOfCopy returns the queue through which a copy reaches the consumer of a queue.
func queueOfCopy(queue string, msg *message.Message) string {
	if service := msg.Metadata[metadataSelectedBy]; service != "" && msg.Metadata[metadataSelectedFrom] == queue {
		return queue + privateMark + service
	}

	return queue
}

// explainSelector adds the fix to the broker's refusal of a selector.
func (s *subscription) explainSelector(err error) error {
	if answer, ok := errors.AsType[*stomp.Error](err); ok && strings.Contains(answer.Trace, "InvalidSelector") {
		return fmt.Errorf("the Selector %q is not valid: write it as in JMSType = 'paid' (%w)", s.selector, err)
	}

	return err
}
