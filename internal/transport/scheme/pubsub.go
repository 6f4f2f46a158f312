package scheme

import "strings"

// pubSubs has the kind of Pub/Sub for each package of Watermill and Sekali that has publishers or subscribers.
var pubSubs = map[string]string{
	"amqp": "RabbitMQ", "rabbit": "RabbitMQ", "sekaliamqp": "RabbitMQ",
	"nats": "NATS", "jetstream": "NATS",
	"sns": "AWS", "sqs": "AWS",
	"gochannel": "GoChannel", "googlecloud": "Google Cloud", "http": "HTTP", "kafka": "Kafka", "redisstream": "Redis", "sql": "SQL",
}

// PubSubOf returns the kind of Pub/Sub for the name of a type, such as "*amqp.Publisher". Two types with different results
// cannot share a broker. The result is "" for any other package, as for an application's decorator.
func PubSubOf(typeName string) string {
	pkg, _, _ := strings.Cut(strings.TrimPrefix(typeName, "*"), ".")
	return pubSubs[pkg]
}
