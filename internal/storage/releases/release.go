package releases

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// A Subject names the messages of a queue that one handler takes. Its text is stored.
type Subject string

const (
	// AnyType is the subject of a queue's only handler, if that has no type.
	AnyType Subject = "any type"
	// Tombstones is the subject of the handler that takes Kafka's tombstones.
	Tombstones Subject = "tombstones"
)

// Type is the subject of the messages with one type. "" stands for those without a type.
func Type(name string) Subject { return Subject("type " + name) }

// Topic is the subject of a Watermill handler, whose consumer may have other handlers on other topics.
func Topic(name string) Subject { return Subject("topic " + name) }

// Exchange is the subject of the bindings that a queue has on an exchange of RabbitMQ.
func Exchange(name string) Subject { return Subject("exchange " + name) }

// Handlers has the handlers of one queue. Each value is a digest of the Go type that the handler decodes into, or
// NoShape, or a list of bindings.
type Handlers map[Subject]string

// NoShape stands for a handler that decodes nothing.
const NoShape = "-"

// release is the stored form of a release.
type release struct {
	// Queues has the handlers of each queue.
	Queues map[string]Handlers `json:"queues"`
	// Lineage has the digests of the service's latest releases, in the order of their first starts. Each instance copies
	// it from those before it. So after a rollback, a new instance of the old release still knows which one is newer.
	Lineage []string `json:"lineage"`
}

// maxLineage limits the length of a lineage.
const maxLineage = 20

// digestOf identifies a release. Two builds with the same handlers are one release.
func digestOf(queues map[string]Handlers) string {
	text, _ := json.Marshal(queues) //nolint:errchkjson // it has only texts; the keys are sorted
	sum := sha256.Sum256(text)

	return hex.EncodeToString(sum[:8])
}

// other is a release as the database last showed it.
type other struct {
	release

	seen history.SeenRelease
}

func decode(all []history.SeenRelease) []other {
	others := make([]other, len(all))
	for i, seen := range all {
		others[i].seen = seen
		_ = json.Unmarshal(seen.Handlers, &others[i].release) // a damaged row has no handlers
	}

	return others
}

// lineageOf returns the lineage of a starting instance. It keeps its place if its release has run before.
func lineageOf(digest string, known []other) []string {
	var lineage []string
	for _, o := range known {
		if len(o.Lineage) > len(lineage) {
			lineage = slices.Clone(o.Lineage)
		}
	}

	appendNew := func(digest string) {
		if !slices.Contains(lineage, digest) {
			lineage = append(lineage, digest)
		}
	}
	for _, o := range known {
		appendNew(o.seen.Digest)
	}
	appendNew(digest)

	return lineage[max(0, len(lineage)-maxLineage):]
}

// startedBefore reports whether a lineage shows that the release with the digest a first started before b.
func startedBefore(lineage []string, a, b string) bool {
	position := slices.Index(lineage, a)
	return position >= 0 && position < slices.Index(lineage, b)
}

// Presence says whether another release can take a message. A greater value overrules a lesser one.
type Presence int

const (
	// Absent means that no other release has the handler, or only an older one that has stopped.
	Absent Presence = iota
	// RolledBack means that a newer release has the handler, but was shut down within the last 15 minutes.
	RolledBack
	// Running means that a release with the handler runs, or is about to.
	Running
)

func (o other) sendsHeartbeats() bool {
	return o.seen.Unended && o.seen.UnendedSilent <= history.SilentAfter
}

// presence judges this release for an instance of another one. A release that is not known to be older counts as newer.
//
// An older release counts only while it sends heartbeats, because its successor may have dropped a handler on purpose.
// A newer one also counts while it starts or restarts, and after a crash.
func (o other) presence(isOlder bool) Presence {
	switch {
	case o.sendsHeartbeats():
		return Running
	case isOlder:
		return Absent
	case o.seen.Unended, o.seen.Silent <= history.SilentAfter:
		return Running
	default:
		return RolledBack
	}
}
