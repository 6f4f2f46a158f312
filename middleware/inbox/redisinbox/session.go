package redisinbox

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Queue keeps the commands of a handler until its claim is committed.
type Queue struct {
	mu     sync.Mutex
	words  []any // of all commands, each with their number before them
	closed bool
}

// errClosed means that the handler has returned already.
var errClosed = errors.New("the handler has returned, so its commands are sent already or never")

// Tx returns the queue of a handler. Its commands are executed together with the claim, or not at all.
func Tx(ctx context.Context) (*Queue, error) {
	if q, ok := txn.Use(ctx).(*Queue); ok {
		return q, nil
	}
	return nil, driver.ConfigErrorf("redisinbox.Tx", "no claim in this context: pass on the context that the handler was given, and open the inbox with redisinbox.Open")
}

// maxWords of a command. Scripts of Redis cannot pass on 8,000.
const maxWords = 7000

// Do adds a command, such as Do("RPUSH", "mails", id). It is executed after the handler returned nil, so it
// has no result. If it fails then, the message becomes a dead letter. It can have 7,000 words.
func (q *Queue) Do(words ...string) error {
	if len(words) == 0 || len(words) > maxWords {
		return &driver.Error{Op: "add a command", Class: driver.Permanent, Err: fmt.Errorf("it has %d words: must be 1 to %d, use several commands", len(words), maxWords)}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return join.RefuseWrite(nil, "redisinbox.Queue", errClosed)
	}
	q.words = append(q.words, len(words))
	for _, word := range words {
		q.words = append(q.words, word)
	}
	return nil
}

func (q *Queue) close() []any {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	return q.words
}

// session is one run. It needs no connection until it commits.
type session struct {
	store  *store
	token  string
	at     time.Time // by the clock of the server
	claims []driver.Claim
	queue  Queue
}

// Handle implements driver.Session.
func (s *session) Handle() any { return &s.queue }

// Check implements driver.Session.
func (s *session) Check(ctx context.Context) error { return s.store.client.Ping(ctx).Err() }

// errLost means that the deadline of the run was over, so that another copy may run.
var errLost = errors.New("the claim has expired, because the handler took too long")

// partError means that the claim was committed, and a command of the handler failed.
type partError struct{ reply string }

func (e *partError) Error() string { return "a command of the handler failed: " + e.reply }

// Is makes the engine mark the claim as split, because some writes are missing.
func (e *partError) Is(target error) bool { return target == driver.ErrEnded }

// commit checks that all claims are still those of the run, and executes the commands of the handler. While
// it does that, the claims are marked as split: if it cannot finish, no copy is taken for a duplicate. A client
// that got no answer may send it again.
//
// ARGV has the token, the milliseconds to keep claims, the value of a split one, the values of the claims, and
// the commands.
var commit = redis.NewScript(`
for i, key in ipairs(KEYS) do
  local value = redis.call('GET', key) or ''
  if value == ARGV[i + 3] then return '' end
  if value == ARGV[3] then return 'the answer that says which one was lost' end
  if value ~= ARGV[1] then return 'lost' end
end
for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[3], 'PX', ARGV[2]) end
local failed, at = '', #KEYS + 4
while at <= #ARGV do
  local last = at + tonumber(ARGV[at])
  local reply = redis.pcall(unpack(ARGV, at + 1, last))
  if type(reply) == 'table' and reply.err and failed == '' then failed = reply.err end
  at = last + 1
end
if failed == '' then
  for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[i + 3], 'PX', ARGV[2]) end
end
return failed`)

// again is longer than a client sends a commit again.
const again = time.Minute

// Commit implements driver.Session.
func (s *session) Commit(ctx context.Context) error {
	words := s.queue.close()
	if len(s.claims)+len(words) == 0 {
		return nil
	}
	token, keep, keys := s.token, s.store.keep, claimKeys(s.claims)
	var values []any
	for _, c := range s.claims {
		values = append(values, encode(s.at, c.Fingerprint))
	}
	if len(keys) == 0 { // a key of this commit alone shows that the commands were executed
		token, keep, keys, values = "", again, []string{prefix + "run:" + rand.Text()}, []any{encode(s.at, nil)}
	}
	args := append([]any{token, keep.Milliseconds(), encode(s.at, driver.SplitMark())}, values...)
	args = append(args, s.contentCommands()...)
	err := ctx.Err()
	if err == nil {
		var failed string
		failed, err = commit.Run(ctx, s.store.client, keys, append(args, words...)...).Text()
		_, refused := errors.AsType[redis.Error](err)
		switch {
		case err != nil && !refused:
			return fmt.Errorf("%w: %w", driver.ErrUnknownCommit, err)
		case failed == "lost":
			err = errLost
		case failed != "":
			return &partError{failed}
		}
	}
	if err != nil {
		_ = s.Rollback(ctx)
	}
	return err
}

// release deletes claims that this run has opened and not committed.
var release = redis.NewScript(`
for _, key in ipairs(KEYS) do
  if redis.call('GET', key) == ARGV[1] then redis.call('DEL', key) end
end
return 0`)

// Rollback implements driver.Session.
func (s *session) Rollback(ctx context.Context) error {
	s.queue.close()
	if len(s.claims) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
	defer cancel()
	// If that fails, the claims expire.
	_ = release.Run(ctx, s.store.client, claimKeys(s.claims), s.token).Err()
	return nil
}
