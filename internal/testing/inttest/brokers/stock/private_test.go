package stock_test

import (
	"database/sql"
	"errors"
	"io"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill-nats/v2/pkg/jetstream"
	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
)

// privateField is a field that each of its owners must have. An owner is a type, or a value if an interface is on the path.
type privateField struct {
	field  peek.Field
	kind   reflect.Kind
	owners []any
}

func (p privateField) kindIn(owner any) reflect.Kind {
	t, isType := owner.(reflect.Type)
	if !isType {
		return p.field.Of(reflect.ValueOf(owner)).Kind()
	}
	if found := p.field.TypeIn(t); found != nil {
		return found.Kind()
	}

	return reflect.Invalid
}

// None of these values connects to a server.
func privateFields(t *testing.T) []privateField {
	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:0"})
	t.Cleanup(func() { client.Close() })
	onRedis, err := redisstream.NewSubscriber(redisstream.SubscriberConfig{Client: client}, nil)
	testkit.Must(t, err)
	onSQL := func(db wmsql.Beginner) []any {
		config := wmsql.SubscriberConfig{
			SchemaAdapter: wmsql.DefaultPostgreSQLSchema{}, OffsetsAdapter: wmsql.DefaultPostgreSQLOffsetsAdapter{},
		}
		s, err := wmsql.NewSubscriber(db, config, nil)
		testkit.Must(t, err)
		return []any{s}
	}

	router := reflect.TypeFor[message.Router]()
	routers := []any{router}
	middlewares := []any{peek.RouterMiddlewares.TypeIn(router).Elem()}
	handlers := []any{peek.RouterHandlers.TypeIn(router).Elem()}
	amqpSub := reflect.TypeFor[amqp.Subscriber]()
	amqpSubs := []any{amqpSub, reflect.TypeFor[sekaliamqp.Subscriber]()}
	amqpPub := []any{reflect.TypeFor[amqp.Publisher]()}
	amqpBoth := []any{amqpSub, amqpPub[0]}
	natsSub := []any{reflect.TypeFor[wmnats.Subscriber]()}
	natsPub := []any{reflect.TypeFor[wmnats.Publisher]()}
	natsBoth := []any{natsSub[0], natsPub[0]}
	jetStream := []any{reflect.TypeFor[jetstream.Subscriber](), reflect.TypeFor[jetstream.Publisher]()}
	kafkaSub := reflect.TypeFor[kafka.Subscriber]()
	kafkaPub := []any{reflect.TypeFor[kafka.Publisher]()}
	sqlSub := reflect.TypeFor[wmsql.Subscriber]()

	return []privateField{
		{peek.RouterMiddlewares, reflect.Slice, routers},
		{peek.RouterPublisherDecorators, reflect.Slice, routers},
		{peek.RouterSubscriberDecorators, reflect.Slice, routers},
		{peek.RouterHandlers, reflect.Map, routers},
		{peek.RouterCloseTimeout, reflect.Int64, routers},
		{peek.MiddlewareFunc, reflect.Func, middlewares},
		{peek.MiddlewareIsRouterLevel, reflect.Bool, middlewares},
		{peek.MiddlewareHandlerName, reflect.String, middlewares},
		{peek.HandlerSubscriber, reflect.Interface, handlers},

		{peek.AMQPConfig, reflect.Struct, amqpSubs},
		{peek.AMQPMarshaler, reflect.Interface, amqpSubs},
		{peek.AMQPNoRequeueOnNack, reflect.Bool, amqpSubs},
		{peek.AMQPOnlyConsumer, reflect.Bool, amqpSubs},
		{peek.AMQPQueueExclusive, reflect.Bool, amqpSubs},
		{peek.AMQPQueueAutoDelete, reflect.Bool, amqpSubs},
		{peek.AMQPQueueArguments, reflect.Map, amqpSubs},
		{peek.AMQPQueueName, reflect.Func, amqpSubs},
		{peek.AMQPServer, reflect.Struct, amqpSubs},
		{peek.AMQPConfirmDelivery, reflect.Bool, amqpPub},
		{peek.AMQPTransactional, reflect.Bool, amqpPub},
		{peek.AMQPChannelPoolSize, reflect.Int, amqpPub},
		{peek.AMQPWrapper, reflect.Pointer, amqpBoth},
		{peek.AMQPWrapperServer, reflect.Struct, amqpBoth},
		{peek.AMQPConnection, reflect.Pointer, amqpBoth},
		{peek.AMQPConnectionLock, reflect.Struct, amqpBoth},

		{peek.NATSQueueGroupPrefix, reflect.String, natsSub},
		{peek.NATSSubjectCalculator, reflect.Func, natsSub},
		{peek.NATSSubscribersCount, reflect.Int, natsSub},
		{peek.NATSNoJetStream, reflect.Bool, natsBoth},
		{peek.NATSTrackMsgID, reflect.Bool, natsPub},
		{peek.NATSDurablePrefix, reflect.String, natsSub},
		{peek.NATSDurableCalculator, reflect.Func, natsSub},
		{peek.NATSSubscribeOptions, reflect.Slice, natsSub},
		{peek.NATSConn, reflect.Interface, natsBoth},
		{peek.JetStreamConn, reflect.Pointer, jetStream},
		{peek.JetStreamConsumer, reflect.Func, jetStream[:1]},

		{peek.ConsumerGroup, reflect.String, []any{kafkaSub, sqlSub, onRedis}},
		{peek.KafkaBrokers, reflect.Slice, []any{kafkaSub}},
		{peek.KafkaSarama, reflect.Pointer, kafkaPub},
		{peek.KafkaRequiredAcks, reflect.Int16, kafkaPub},
		{peek.RedisClient, reflect.Struct, []any{onRedis}},
		{peek.RedisAddr, reflect.String, []any{onRedis}},
		{peek.RedisDB, reflect.Int, []any{onRedis}},
		{peek.SQLOffsetsAdapter, reflect.Interface, []any{sqlSub}},
		{peek.SQLDatabase, reflect.Interface, []any{sqlSub}},
		{peek.SQLStdPool, reflect.Struct, onSQL(wmsql.BeginnerFromStdSQL(new(sql.DB)))},
		{peek.SQLPgxPool, reflect.Struct, onSQL(wmsql.BeginnerFromPgx(new(pgxpool.Pool)))},
		{peek.RabbitQueueName, reflect.Func, []any{reflect.TypeFor[rabbit.Subscriber]()}},
		{peek.Itself, reflect.Struct, []any{new(sekaliamqp.Publisher)}},
	}
}

func TestEachPrivateFieldThatSekaliReadsExists(t *testing.T) {
	tested := map[string]bool{}
	for _, p := range privateFields(t) {
		tested[p.field.String()] = true
		for _, owner := range p.owners {
			if got := p.kindIn(owner); got != p.kind {
				t.Errorf("%s is of kind %s, want %s", p.field, got, p.kind)
			}
		}
	}

	source, err := os.ReadFile("../../../../base/peek/watermill.go")
	testkit.Must(t, err)
	declared := regexp.MustCompile(`= field\((.*?)\)`).FindAllStringSubmatch(string(source), -1)
	for _, found := range declared {
		if name := strings.NewReplacer(`", "`, ".", `"`, "").Replace(found[1]); !tested[name] {
			t.Errorf("%s has no test: add it to privateFields", name)
		}
	}
	if len(declared) == 0 {
		t.Error("package peek declares no field")
	}
}

func TestPrivateConnectionsCanBeReached(t *testing.T) {
	conn := new(nats.Conn)
	onJetStream, err := wmnats.NewSubscriberWithNatsConn(conn, wmnats.SubscriberSubscriptionConfig{}, nil)
	testkit.Must(t, err)
	if got, _ := peek.Reach[*nats.Conn](peek.NATSConn, peek.NATSConn.Of(reflect.ValueOf(onJetStream))); got != conn {
		t.Error("the connection to NATS is not found")
	}

	onAMQP := &amqp.Subscriber{ConnectionWrapper: new(amqp.ConnectionWrapper)}
	if _, ok := peek.Reach[*sync.Mutex](peek.AMQPConnectionLock, reflect.ValueOf(onAMQP)); !ok {
		t.Error("the lock of the connection to RabbitMQ is not found")
	}
}

func TestWatermillsClosuresCanBeRead(t *testing.T) {
	router := message.NewDefaultRouter(nil)
	var handler message.NoPublishHandlerFunc = func(*message.Message) error { return io.EOF }
	router.AddConsumerHandler("known", "", nil, handler)
	adapter := router.Handlers()["known"]
	if !peek.CanReadAdapted(adapter, handler) || !errors.Is(peek.Adapted[message.NoPublishHandlerFunc](adapter)(nil), io.EOF) {
		t.Error("the function in the adapter is not found")
	}

	filter := func(err error) bool { return errors.Is(err, io.EOF) }
	poisonQueue, err := middleware.PoisonQueueWithFilter(nil, "poison", filter)
	testkit.Must(t, err)
	if !peek.CanReadPoisonFilter(poisonQueue, filter) || !peek.PoisonFilter(reflect.ValueOf(&poisonQueue).Elem())(io.EOF) {
		t.Error("the filter of the PoisonQueue is not found")
	}
}
