package dlq

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/edit"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Park sets letters aside: no redrive takes them. It takes letters that are Waiting or Sending,
// and returns how many it changed.
func (l *Letters) Park(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	return l.editor().Park(ctx, f, n)
}

// Discard gives letters up that are Waiting, Parked or Sending. They can be read and reopened
// until Retain deletes them.
func (l *Letters) Discard(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	return l.editor().Discard(ctx, f, n)
}

// Reopen lets letters wait again that are Parked or Discarded. Those in other states must be
// named in Filter.States. Their Redrives begin at 0.
func (l *Letters) Reopen(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	return l.editor().Reopen(ctx, f, n)
}

// Edit says how letters change before they are sent again. Empty fields change nothing. Its fields are:
//
//	Body      []byte            // Body replaces the body. Nil keeps it.
//	Headers   map[string]string // Headers to set. A number or a bool keeps its type; others become strings.
//	Remove    []string          // Remove these headers.
//	Queue     string            // Queue that a redrive sends them to, in the same virtual host. The letters then belong to the consumer
//	                            // of that queue. "/host/queue" names a registered consumer's queue in another virtual host of RabbitMQ.
//	ChangedAt time.Time         // ChangedAt is the letter's ChangedAt as the operator saw it. If the letter has changed since, Edit returns
//	                            // ErrChanged. Defaults to any time.
//
// Its method String returns what changes, for the history.
type Edit = edit.Edit

// ErrChanged means that somebody else has changed the letter.
var ErrChanged = edit.ErrChanged

// Edit changes letters that are Waiting, and returns how many it changed. Those that are Parked or Discarded must
// be named by their ids or in Filter.States, and keep their state. Only the difference is applied: a letter that is
// already as the edit would make it is not changed, and not counted. Original returns a letter as it was.
//
// A letter that follows its consumer to a new queue keeps its verdict. If its key or its consumer changes, nothing
// proves that it was not processed: a redrive needs AcceptUnknown. A claim for the letter as it was before still makes
// it Processed, see Judgement.ProcessedBy. If a waiting letter only changes its queue, and an equal letter waits
// there, the two are merged.
//
// Each handler of a topic usually has its own queue. So choose the letters of Watermill's PoisonQueue by their IDs or by the
// header handler_poisoned, if they are of several handlers, or go to the queue of another consumer.
func (l *Letters) Edit(ctx context.Context, f Filter, e Edit, n Note) (changed int64, err error) {
	return l.editor().Edit(ctx, f, e, n)
}

// ErrNoNote means that a change needs a Note.
var ErrNoNote = store.ErrNoNote

// Note says who does something, and why. [inbox.Note] documents its fields.
type Note = inbox.Note
