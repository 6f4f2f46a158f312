package pubsub

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	deadLetters = ".dlq"
	// ownGroup follows the name of a private topic in that of its group. On Kafka, subscriptions that shared a group
	// would interrupt each other with every rebalance.
	ownGroup = "-own"
)

var (
	serviceName = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
	unportable  = regexp.MustCompile(`[^A-Za-z0-9]+`)
)

// checkService keeps the names of queues apart: what follows the last dot is a service, or else a suffix of ours.
func checkService(name string) error {
	if !serviceName.MatchString(name) || "."+name == deadLetters || "."+name == wire.Unstorable {
		return fmt.Errorf(`Service is %q: name it with letters, digits, '-' and '_', and neither "dlq" nor "unstorable"`, name)
	}

	return nil
}

// PrivateName returns the name that a queue has in the Pub/Sub, such as "sekali-orders-stock-HASH". It is the topic of
// the messages that are sent to this queue alone, and the group in which the queue reads its shared topic. The private
// topic is read in the group with this name and "-own".
//
// The name never changes. It has at most 45 lower-case letters, digits and '-', so it suits Kafka, NATS, and the table
// names of watermill-sql. It ends with a hash of 80 bits, which keeps similar queues apart.
func PrivateName(queue string) string {
	const readable = 21

	sum := sha256.Sum256([]byte(queue))
	text := unportable.ReplaceAllString(queue, "-")
	text = strings.Trim(text[max(0, len(text)-readable):], "-") // the end has the service

	return strings.ToLower("sekali-" + text + "-" + base32.StdEncoding.EncodeToString(sum[:10]))
}
