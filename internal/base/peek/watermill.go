package peek

import "reflect"

// Fields of Watermill's Router, and of the elements of its middlewares and handlers.
var (
	RouterMiddlewares          = field("middlewares")
	RouterPublisherDecorators  = field("publisherDecorators")
	RouterSubscriberDecorators = field("subscriberDecorators")
	RouterHandlers             = field("handlers")
	RouterCloseTimeout         = field("config", "CloseTimeout")
	MiddlewareFunc             = field("Handler")
	MiddlewareIsRouterLevel    = field("IsRouterLevel")
	MiddlewareHandlerName      = field("HandlerName")
	HandlerSubscriber          = field("subscriber")
)

// Fields of the subscriber and the publisher of watermill-amqp. Sekali's replacements have the same config.
var (
	AMQPConfig          = field("config")
	AMQPMarshaler       = field("config", "Marshaler")
	AMQPNoRequeueOnNack = field("config", "Consume", "NoRequeueOnNack")
	AMQPOnlyConsumer    = field("config", "Consume", "Exclusive")
	AMQPQueueExclusive  = field("config", "Queue", "Exclusive")
	AMQPQueueAutoDelete = field("config", "Queue", "AutoDelete")
	AMQPQueueArguments  = field("config", "Queue", "Arguments")
	AMQPQueueName       = field("config", "Queue", "GenerateName")
	AMQPConfirmDelivery = field("config", "Publish", "ConfirmDelivery")
	AMQPTransactional   = field("config", "Publish", "Transactional")
	AMQPChannelPoolSize = field("config", "Publish", "ChannelPoolSize")
	AMQPServer          = field("config", "Connection")
	AMQPWrapper         = field("ConnectionWrapper") // its IsConnected has a data race
	AMQPWrapperServer   = field("ConnectionWrapper", "config")
	AMQPConnection      = field("ConnectionWrapper", "amqpConnection")
	AMQPConnectionLock  = field("ConnectionWrapper", "amqpConnectionLock")
)

// Fields of the subscribers and publishers of watermill-nats.
var (
	NATSQueueGroupPrefix  = field("config", "QueueGroupPrefix")
	NATSSubjectCalculator = field("config", "SubjectCalculator")
	NATSSubscribersCount  = field("config", "SubscribersCount")
	NATSNoJetStream       = field("config", "JetStream", "Disabled")
	NATSTrackMsgID        = field("config", "JetStream", "TrackMsgId")
	NATSDurablePrefix     = field("config", "JetStream", "DurablePrefix")
	NATSDurableCalculator = field("config", "JetStream", "DurableCalculator")
	NATSSubscribeOptions  = field("config", "JetStream", "SubscribeOptions")
	NATSConn              = field("conn") // with JetStream, a wrapper that has this field again
	JetStreamConn         = field("nc")
	JetStreamConsumer     = field("consumerBuilder")
)

// Fields of the Pub/Subs for Kafka, Redis and SQL, and of Sekali's own.
var (
	ConsumerGroup     = field("config", "ConsumerGroup")
	KafkaBrokers      = field("config", "Brokers")
	KafkaSarama       = field("config", "OverwriteSaramaConfig")
	KafkaRequiredAcks = field("config", "OverwriteSaramaConfig", "Producer", "RequiredAcks")
	RedisClient       = field("client")
	RedisAddr         = field("client", "baseClient", "opt", "Addr")
	RedisDB           = field("client", "baseClient", "opt", "DB")
	SQLOffsetsAdapter = field("config", "OffsetsAdapter")
	SQLDatabase       = field("db")
	SQLStdPool        = field("db", "SQLBeginner")
	SQLPgxPool        = field("db", "Conn")
	RabbitQueueName   = field("config", "Topics", "Queue")
	Itself            = field() // a publisher that a decorator keeps in a private field
)

// QueueName calls the generator in AMQPQueueName or RabbitQueueName, as each Subscribe does. It returns "" if the field is
// missing, or if the generator panics because a decorator would have changed the topic.
func QueueName(generator Field, subscriber reflect.Value, topic string) string {
	defer func() { _ = recover() }()

	return unlock(generator.Of(subscriber)).Elem().Call([]reflect.Value{reflect.ValueOf(topic)})[0].String()
}
