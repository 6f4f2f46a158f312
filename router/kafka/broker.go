package kafka

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

var (
	_ broker.Broker    = (*transport)(nil)
	_ broker.Connector = (*transport)(nil)
	_ broker.Capable   = (*transport)(nil)
)

func init() {
	open := func(url string, c broker.URLConfig) (broker.Broker, error) {
		return New(url, Config{Service: c.Service, NoDeclare: c.NoDeclare, Logger: c.Logger})
	}
	broker.Register(scheme, open)
	broker.Register(schemeTLS, open)
}

// transport is the result of New.
type transport struct {
	settings

	config  Config
	seeds   seedList
	options []kgo.Opt
	closing context.Context
	close   context.CancelFunc
	faults  *redial.Faults
	shared  *redial.Link[*connection]
	keeper  offsets.Linked

	rows     *sharedRows
	fetchers fetchers

	seenEmpty sync.Map // the topics that Declare has found empty: a first start reads all their records

	producer chan *producer // has the producer while no caller uses it
}

// New returns a service's access to Kafka. It has one client for events, one for administration, one that fetches,
// and a group member for each subscription. Each reconnects by itself.
//
// New checks the URL and the configuration. It does not connect yet.
//
//	kafka://a:9092,b:9092?start=oldest
//	kafka+ssl://user:password@a:9093/eu?sasl=scram-sha-512&cacertfile=/etc/kafka/ca.pem
//	kafka+ssl://a:9093?certfile=shop.pem&keyfile=shop.key
//	kafka+ssl://a:9093?sasl=oauthbearer&token_file=/run/secrets/kafka
//
// The path names the cluster in the database, where it must never change. It is needed only if two clusters share a
// database. A host that does not answer delays the first connection by about a second.
//
// With sasl=oauthbearer, token_file names a file that has only the access token. The file is read for each login, and
// again before the broker ends a session. Sekali fetches no tokens, so let an agent replace the file, by renaming, before
// its token expires. After an expiry, a running service waits for the next token. The parameter sasl_extensions adds
// extensions to the login, as in logicalCluster=lkc-1,identityPoolId=pool-2.
//
// For AWS IAM or Kerberos, set [Config.ClientOptions], and pass the broker to service.OpenOn. The CLI cannot log in that
// way, because it has only the URL.
func New(url string, c Config) (broker.Broker, error) {
	t, err := newTransport(url, c)
	if err != nil {
		return nil, err
	}

	return t, nil
}

func newTransport(url string, c Config) (*transport, error) {
	c.Logger = secret.Logger(c.Logger)

	seeds, s, err := parseURL(url)
	b := &transport{settings: s, config: c, faults: &redial.Faults{Product: "Kafka", Logger: c.Logger}}
	if err == nil {
		b.seeds.hosts = seeds
		b.options, err = clientOptions(s, c)
	}
	if c.Service != "" {
		err = errors.Join(err, portable.CheckService(c.Service))
	}
	if err != nil {
		return nil, fmt.Errorf("new Kafka broker: %w", err)
	}

	b.keeper.Positions().Log = rereader{b}
	b.closing, b.close = context.WithCancel(context.Background())
	b.shared = redial.NewLink(b.closing, redial.Fault{Of: b.faults, What: "reaching the cluster"}, b.dial)
	b.rows = newSharedRows()
	b.producer = make(chan *producer, 1)
	b.producer <- &producer{}

	return b, nil
}

// As lets [broker.As] find the features that only Sekali uses. Programs do not call it.
func (b *transport) As(target any) bool {
	own := traits.Set{Log: true, Scheme: scheme}
	return port.Provide(target, own, &b.keeper)
}

// Capabilities implements broker.Capable.
func (b *transport) Capabilities() broker.Capabilities {
	can := broker.Capabilities{DatabaseQueues: true}
	if b.lanes {
		can.LaneMetadata = wire.RecordKey
	}

	return can
}

// ToTopics implements broker.Broker.
func (b *transport) ToTopics() broker.Publisher { return publisher{b} }

// ToQueues implements broker.Broker. It refuses every message, see broker.Capabilities.DatabaseQueues.
func (b *transport) ToQueues() broker.Publisher { return portable.NoQueues{Product: "Kafka"} }

// Connect implements broker.Connector.
func (b *transport) Connect(ctx context.Context) (retry bool, err error) {
	c, err := b.shared.Get(ctx)
	if err == nil {
		err = context.Cause(c.Ended())
	}

	return err != nil && !needsOperator(err) && b.closing.Err() == nil, err
}

// Ready implements broker.Broker.
func (b *transport) Ready() error {
	if b.closing.Err() != nil {
		return fmt.Errorf("the connection to Kafka is %w", broker.ErrClosed)
	}

	return b.faults.Err()
}

// Close implements broker.Broker.
func (b *transport) Close() error {
	b.close()
	b.shared.Wait()

	p := <-b.producer
	p.reset()
	b.producer <- p

	return nil
}
