package portable

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// DeadLetters ends the name of a dead letter queue.
const DeadLetters = ".dlq"

// OwnGroup follows the name of a private topic in the name of its group. On Kafka, subscriptions that shared a group
// would interrupt each other with every rebalance.
const OwnGroup = "-own"

var (
	serviceName = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
	unportable  = regexp.MustCompile(`[^A-Za-z0-9]+`)
)

// CheckService keeps the names of queues apart: what follows the last dot is a service, or else a suffix of ours.
func CheckService(name string) error {
	if !serviceName.MatchString(name) || "."+name == DeadLetters || "."+name == wire.Unstorable {
		return fmt.Errorf(`Service is %q: name it with letters, digits, '-' and '_', and neither "dlq" nor "unstorable"`, name)
	}

	return nil
}

// PrivateName implements pubsub.PrivateName. Its results must never change.
func PrivateName(queue string) string {
	const readable = 21

	sum := sha256.Sum256([]byte(queue))
	text := unportable.ReplaceAllString(queue, "-")
	text = strings.Trim(text[max(0, len(text)-readable):], "-") // the end has the service

	return strings.ToLower("sekali-" + text + "-" + base32.StdEncoding.EncodeToString(sum[:10]))
}
