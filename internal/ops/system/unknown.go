package system

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/secret"
)

// Unknown is a part of the system that could not be read.
type Unknown struct { //nolint:errname // it is mostly listed as data
	Kind Part
	// Name is the name of the part's database or table. It is empty for a part that a system has once.
	Name string
	Err  error
}

// Part is a kind of thing that can be unreachable. Its text appears in output and in the labels of metrics.
type Part string

// The parts that a system has once.
const (
	TheBroker     Part = "the broker"
	QueuedTable   Part = "the table of queued messages"
	LettersTable  Part = "the table of dead letters"
	TheRegistry   Part = "the registry of consumers"
	TheComparison Part = "the comparison with sent messages"
	TheHealth     Part = "the health of the system"
	TheSystem     Part = "the system"
)

// The parts of a database.
const (
	OwnLetters        Part = "the table of dead letters of"
	PartInbox         Part = "inbox"
	PartOutbox        Part = "outbox"
	PartCalls         Part = "call ledger"
	PartOrdering      Part = "ordering"
	PartDatabase      Part = "database"
	PartResponses     Part = "HTTP responses"
	PartSent          Part = "sent messages"
	PartRestores      Part = "the record of restores in"
	PartHistory       Part = "the history in"
	PartSubscriptions Part = "the subscriptions in"
)

// What names the part for an operator, such as "inbox shop".
func (u Unknown) What() string { return strings.TrimSpace(string(u.Kind) + " " + u.Name) }

func (u Unknown) Error() string {
	cause := secret.Mask(u.Err.Error())
	unprobed := u.Kind == LettersTable || u.Kind == OwnLetters || u.Kind == TheRegistry || u.Kind == QueuedTable
	what := u.What()
	if u.Kind == PartInbox {
		what = Named(string(u.Kind), u.Name)
	}

	switch {
	case IsSlow(u.Err):
		return what + " was too slow: " + cause
	case u.Kind == TheBroker && timedOut(u.Err):
		return what + " did not answer in time: " + cause + "; check that it runs, and the network to it"
	case unprobed && timedOut(u.Err):
		return what + " did not answer in time: " + cause + "; if its server is up, look for locks and load there"
	}

	return what + " is unreachable: " + cause
}

func (u Unknown) Unwrap() error { return u.Err }

// About reports whether u is about the part with this kind and name.
func (u Unknown) About(kind Part, name string) bool { return u.Kind == kind && u.Name == name }

// SamePart reports whether u and other differ at most in their errors.
func (u Unknown) SamePart(other Unknown) bool { return u.About(other.Kind, other.Name) }

func (u Unknown) hidesLetters() bool {
	return u.Kind == LettersTable || u.Kind == OwnLetters || u.Kind == PartInbox
}

// Unreachable says that a part of the database could not be read.
func (d Database) Unreachable(kind Part, err error) Unknown {
	return Unknown{Kind: kind, Name: d.Name, Err: d.Explained(err)}
}

// AppendUnknown appends u, unless its part is listed already.
func AppendUnknown(all []Unknown, u Unknown) []Unknown {
	if slices.ContainsFunc(all, u.SamePart) {
		return all
	}

	return append(all, u)
}
