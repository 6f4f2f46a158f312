package relaylease

import (
	"fmt"
	"strings"
)

// Target says where a relay sends. Operators read it, but it must not be reworded: relays compare their targets, and
// outbox rows store a hash of it.
type Target string

// Unnamed is the target of a publisher that does not name its broker.
const Unnamed Target = "another publisher"

// Broker returns the target for the name of a broker.Broker.
func Broker(name string) Target { return Target(fmt.Sprintf("broker %q", name)) }

// RabbitMQ returns the target for a virtual host.
func RabbitMQ(host string) Target { return Target(fmt.Sprintf("RabbitMQ, virtual host %q", host)) }

// For adds the owner of the outbox, unless it is empty.
func (t Target) For(owner string) Target {
	if owner == "" {
		return t
	}

	return t + ", for " + Target(owner)
}

// Named reports whether the target names its broker.
func (t Target) Named() bool { return !strings.HasPrefix(string(t), string(Unnamed)) }

// SameName reports whether two targets have the same name and owner. A wrapper without Unwrap changes only their kind.
func (t Target) SameName(other Target) bool {
	_, name, named := strings.Cut(string(t), `"`)
	_, otherName, _ := strings.Cut(string(other), `"`)

	return named && name == otherName
}
