package wire

import (
	"crypto/sha256"
	"fmt"
)

// BindingLock names the exclusive RabbitMQ queue that is the lock on the bindings of a virtual host.
const BindingLock = "sekali.bindings"

// RedriveExchange names the RabbitMQ exchange through which a redrive reaches a queue, and no other, under the message's
// first routing key. It begins with the queue's name, because permissions are usually given by prefix.
func RedriveExchange(queue string) string {
	const suffix, maxName = ".sekali-redrive", 255
	if len(queue+suffix) > maxName {
		return fmt.Sprintf("%x%s", sha256.Sum256([]byte(queue)), suffix)
	}

	return queue + suffix
}
