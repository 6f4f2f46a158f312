package letter

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// prefixDeclared and the name of a header make the metadata that has its declared value. As all names with Prefix, it
// is neither stored by the outbox nor sent by our publishers.
const prefixDeclared = wire.Prefix + "declared-"

// stamp begins each declared value. So metadata from another process declares nothing.
var stamp = rand.Text()

// Declare records that the present value of a header is the sender's own, and no copy of the incoming message's.
func Declare(metadata map[string]string, name string) {
	if value := metadata[name]; value != "" {
		metadata[prefixDeclared+name] = stamp + value
	}
}

// Declared returns the declared value of a header, or "". It counts unless the sender has since set a third value: the
// incoming message's headers may have been copied over it. cause is the context of that message.
func Declared(cause context.Context, metadata map[string]string, name string) string {
	mark := metadata[prefixDeclared+name]
	value, ok := strings.CutPrefix(mark, stamp)
	switch now := metadata[name]; {
	case !ok, mark == Incoming(cause, prefixDeclared+name): // a publisher that is not ours has sent it
		return ""
	case now == value, now != "" && now == Incoming(cause, name):
		return value
	}
	return ""
}

// IsDeclaration reports whether metadata of this name comes from Declare.
func IsDeclaration(name string) bool { return strings.HasPrefix(name, prefixDeclared) }
