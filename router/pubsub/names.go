package pubsub

import "github.com/sekali-mq/sekali/internal/transport/portable"

// PrivateName returns the name that a queue has in the Pub/Sub, such as "sekali-orders-stock-HASH". It is the topic of
// the messages that are sent to this queue alone, and the group in which the queue reads its shared topic. The private
// topic is read in the group with this name and "-own".
//
// The name never changes. It has at most 45 lower-case letters, digits and '-', so it suits Kafka, NATS, and the table
// names of watermill-sql. It ends with a hash of 80 bits, which keeps similar queues apart.
func PrivateName(queue string) string { return portable.PrivateName(queue) }
