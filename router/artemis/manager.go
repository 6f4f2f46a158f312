package artemis

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/router/internal/amqpraw"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

const (
	managementAddress = "activemq.management"
	// answerAddress gets the answers for a user who may not create temporary queues with random addresses.
	answerAddress = managementAddress + ".sekali"
	// refusalLasts is how long a refused user does not ask again. The broker logs each refusal.
	refusalLasts = time.Minute
)

var errNoManage = fmt.Errorf("%w: the user may not ask Artemis about its queues: grant manage, send, consume, "+
	"createAddress and createNonDurableQueue on %s.#", errors.ErrUnsupported, managementAddress)

// manager calls the broker's management operations.
type manager struct {
	conn    *connection
	timeout time.Duration

	turn        chan struct{} // for one call at a time; it guards the other fields
	questions   *amqp.Sender
	answers     *amqp.Receiver
	correlation string
	refusedAt   time.Time
}

// call decodes the operation's JSON answer into result. Without the rights, it returns errNoManage.
func (m *manager) call(ctx context.Context, result any, resource, operation string, args ...any) error {
	ctx, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()

	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if time.Since(m.refusedAt) < refusalLasts {
		return errNoManage
	}

	answer, err := withGrace(ctx, func(ctx context.Context) (*amqpraw.Message, error) {
		return m.exchange(ctx, resource, operation, args)
	})
	if err != nil {
		m.conn.checkSession(err)
		m.release() // a late answer must not meet the next question
	}
	switch {
	case forbidden(err) || absent(err):
		m.refusedAt = time.Now()
		return errNoManage
	case hasCondition(err, amqp.ErrCondTransferLimitExceeded):
		return fmt.Errorf("call %s: Artemis takes no message in time: check its max-disk-usage: %w", operation, ctx.Err())
	case err != nil:
		return fmt.Errorf("call %s: %w", operation, readable(err))
	}

	text, _ := answer.Value.(string)
	if succeeded, _ := answer.ApplicationProperties["_AMQ_OperationSucceeded"].(bool); succeeded {
		return json.Unmarshal([]byte(text), &[]any{result})
	}
	if err = fmt.Errorf("call %s: %s", operation, text); forbidden(err) { // by management-message-rbac
		return fmt.Errorf("%w (%w)", errNoManage, err)
	}

	return err
}

// callForDocument is call for an operation whose result is a string with JSON in it.
func (m *manager) callForDocument(ctx context.Context, result any, operation string, args ...any) error {
	var document string
	if err := m.call(ctx, &document, "broker", operation, args...); err != nil {
		return err
	}

	return json.Unmarshal([]byte(document), result)
}

func (m *manager) exchange(ctx context.Context, resource, operation string, args []any) (*amqpraw.Message, error) {
	body, err := json.Marshal(append([]any{}, args...))
	if err == nil && m.answers == nil {
		err = m.attach(ctx)
	}
	if err != nil {
		return nil, err
	}

	err = m.questions.Send(ctx, &amqp.Message{
		Properties:            &amqp.MessageProperties{ReplyTo: new(m.answers.Address()), CorrelationID: m.correlation},
		ApplicationProperties: map[string]any{"_AMQ_ResourceName": resource, "_AMQ_OperationName": operation},
		Value:                 string(body),
	}, nil)
	if err != nil {
		return nil, err
	}

	answer, err := m.answers.Receive(ctx, nil)
	if err != nil {
		return nil, err
	}

	return amqpraw.Decode(answer), m.answers.AcceptMessage(ctx, answer)
}

func (m *manager) attach(ctx context.Context) (err error) {
	if m.questions, err = m.conn.session.NewSender(ctx, managementAddress, nil); err != nil {
		return err
	}

	m.correlation = rand.Text()
	m.answers, err = m.conn.session.NewReceiver(ctx, "", &amqp.ReceiverOptions{DynamicAddress: true})
	if forbidden(err) {
		m.answers, err = m.conn.session.NewReceiver(ctx, answerAddress, &amqp.ReceiverOptions{
			SourceCapabilities: multicast.capabilities(),
			Filters:            []amqp.LinkFilter{amqp.NewSelectorFilter("JMSCorrelationID = '" + m.correlation + "'")},
		})
	}

	return err
}

// release gives up the links and the temporary queue. The caller has the turn, or is the connection's only user.
func (m *manager) release() {
	if m.questions != nil {
		detachSoon(m.questions)
	}
	if m.answers != nil {
		detachSoon(m.answers)
	}
	m.questions, m.answers = nil, nil
}

// queueInfo is a row of the operation listQueues.
type queueInfo struct {
	Name      string      `json:"name"`
	Address   string      `json:"address"`
	Routing   routingType `json:"routingType"`
	Messages  int         `json:"messageCount,string"`
	Consumers int         `json:"consumerCount,string"`
	Exclusive bool        `json:"exclusive,string"`

	Scheduled    int   `json:"scheduledCount,string"`
	Acked        int64 `json:"messagesAcked,string"`
	GroupBuckets int   `json:"groupBuckets,string"`
	Durable      bool  `json:"durable,string"`
	AutoDelete   bool  `json:"autoDelete,string"`
}

// due counts the messages that a consumer holds or could take now.
func (q queueInfo) due() int { return max(0, q.Messages-q.Scheduled) }

// queues returns the queues of an address on this node. It creates nothing.
func (m *manager) queues(ctx context.Context, address string) ([]queueInfo, error) {
	return m.queuesWith(ctx, "address", address)
}

func (m *manager) queuesWith(ctx context.Context, field, value string) ([]queueInfo, error) {
	var page struct {
		Data []queueInfo `json:"data"`
	}
	filter, err := jmsmeta.JSON(map[string]string{"field": field, "operation": "EQUALS", "value": value})
	if err == nil {
		err = m.callForDocument(ctx, &page, "listQueues", string(filter), 1, 100_000)
	}

	return page.Data, err
}

// bindings names all that an address routes to. That includes diverts, wildcard queues, and the queues of other nodes.
func (m *manager) bindings(ctx context.Context, address string) (names []string, err error) {
	const noSuchResource = "AMQ229067"

	if err = m.call(ctx, &names, "address."+address, "getBindingNames"); mentions(err, noSuchResource) {
		return nil, nil
	}

	return names, err
}

// createQueue makes a durable queue that the broker never deletes by itself.
func (m *manager) createQueue(ctx context.Context, d destination, withBuckets bool) error {
	attributes := map[string]any{
		"address": d.address, "name": d.queue, "routing-type": d.routing,
		"durable": true, "auto-create-address": true, "auto-delete": false, "purge-on-no-consumers": false,
	}
	if withBuckets {
		attributes["group-buckets"] = groupBuckets
	}
	config, err := jmsmeta.JSON(attributes)
	if err != nil {
		return err
	}

	namesakes, err := m.queuesWith(ctx, "name", d.queue)
	switch {
	case err != nil:
		return err
	case len(namesakes) > 0 && namesakes[0].Address != d.address:
		return setupErrorf("the queue belongs to another address: write %q", namesakes[0].Address+"::"+d.queue)
	}

	const ignoreIfExists = true
	return m.call(ctx, new(string), "broker", "createQueue", string(config), ignoreIfExists)
}

// addressSettings is the result of the operation getAddressSettingsAsJSON. A negative number turns its feature off.
type addressSettings struct {
	MemoryPolicy        string `json:"addressFullMessagePolicy"`
	PagePolicy          string `json:"pageFullMessagePolicy"`
	RedistributionDelay int64  `json:"redistributionDelay"` // in milliseconds
	GroupBuckets        int    `json:"defaultGroupBuckets"`
}

// addressSettings has the broker's defaults for all that the broker does not tell, also with an error.
func (m *manager) addressSettings(ctx context.Context, address string) (addressSettings, error) {
	found := addressSettings{RedistributionDelay: -1, GroupBuckets: -1}
	err := m.callForDocument(ctx, &found, "getAddressSettingsAsJSON", address)

	return found, err
}

// fullPolicy returns what a full address does with a message: PAGE, BLOCK, FAIL or DROP.
func (m *manager) fullPolicy(ctx context.Context, address string) (string, error) {
	found, err := m.addressSettings(ctx, address)
	if err != nil {
		return "", err
	}
	if found.MemoryPolicy != "" && found.MemoryPolicy != "PAGE" {
		return found.MemoryPolicy, nil
	}

	return cmp.Or(found.PagePolicy, "PAGE"), nil
}
