package inboxtest

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Network is what lies between the inboxes and the database server.
type Network interface {
	// CutAnswer breaks the next connection that sends the statement after the server executed it,
	// and before its answer arrives. The statement is COMMIT.
	CutAnswer(statement string)
	// CutRequest breaks the next connection that sends the statement before the server gets it.
	CutRequest(statement string)
	// Down breaks all connections and lets none through.
	Down()
	// Up lets connections through again.
	Up()
}

// Server is the database server's own side.
type Server interface {
	// KillBackends ends all connections of the database, as its administrator may.
	KillBackends(ctx context.Context) error
	// Restart ends the server without a shutdown and starts it again. It returns when the server is
	// ready.
	Restart(t *testing.T)
}

// Faults is the configuration of RunFaults.
type Faults struct {
	// Config as for Run. Its Database opens inboxes through the Network.
	Config
	// Network that the inboxes are reached through. Defaults to nil: its tests are left out.
	Network Network
	// Server of the Database. Defaults to nil: its tests are left out.
	Server Server
}

// RunFaults runs the properties that hold when the server or the network fails. Nothing else may use
// the server meanwhile.
func RunFaults(t *testing.T, f Faults) {
	t.Helper()
	s := newSuite(t, f.Config)
	// These cut the next COMMIT. With a second connection, that could be the one of the inbox's periodic report.
	maxConns := map[string]int{"AnswerToCommitLost": 1, "CommitLost": 1, "BatchWithoutNetwork": 1}
	for _, p := range []struct {
		name            string
		fn              func(*faultTest)
		network, server bool // it needs one
	}{
		{"AnswerToCommitLost", answerToCommitLost, true, false},
		{"CommitLost", commitLost, true, false},
		{"NetworkDown", networkDown, true, false},
		{"SplitWhileDown", splitWhileDown, true, false},
		{"BatchWithoutNetwork", batchWithoutNetwork, true, false},
		{"ClaimOfAnotherInstance", claimOfAnotherInstance, false, true},
		{"BackendKilledInHandler", backendKilledInHandler, false, true},
		{"BackendKilledWhileWaiting", backendKilledWhileWaiting, false, true},
		{"IdleBackendsKilled", idleBackendsKilled, false, true},
		{"ServerRestartedInHandler", serverRestartedInHandler, false, true},
		{"BatchBackendKilled", batchBackendKilled, false, true},
	} {
		if (!p.network || f.Network != nil) && (!p.server || f.Server != nil) {
			t.Run(p.name, func(t *testing.T) {
				h := &faultTest{test: s.test(t), f: f}
				h.box = h.open(inbox.Config{}, maxConns[p.name])
				p.fn(h)
			})
		}
	}
}

type faultTest struct {
	*test
	f Faults
}

func (h *faultTest) kill() {
	h.Helper()
	if err := h.f.Server.KillBackends(h.ctx); err != nil {
		h.Fatalf("kill backends: %v", err)
	}
}

// answerToCommitLost checks that a commit without an answer is unknown, never a success and never a
// failure. The next claim finds that it was committed.
func answerToCommitLost(h *faultTest) {
	out, err := h.box.Do(h.ctx, h.claim("k"), func(ctx context.Context) error {
		h.f.Network.CutAnswer("COMMIT")
		return h.write("k")(ctx)
	})
	h.checkErr(out, err, driver.Unknown, driver.ErrUnknownCommit)
	h.want(inbox.Duplicate, h.claim("k"), h.never)
	h.effects("k", 1)
}

// commitLost checks that a commit which never reached the server is unknown, too. The next claim
// finds that it was not committed, and runs.
func commitLost(h *faultTest) {
	out, err := h.box.Do(h.ctx, h.claim("k"), func(ctx context.Context) error {
		h.f.Network.CutRequest("COMMIT")
		return h.write("k")(ctx)
	})
	h.checkErr(out, err, driver.Unknown, driver.ErrUnknownCommit)
	h.want(inbox.Processed, h.claim("k"), h.write("k"))
	h.effects("k", 1)
}

// networkDown checks that no handler is called while the database cannot be reached, and that the
// class is Down. Afterwards the same inbox works again.
func networkDown(h *faultTest) {
	h.want(inbox.Processed, h.claim("before"), h.write("before"))
	h.f.Network.Down()
	defer h.f.Network.Up()
	_, do := h.box.Do(h.ctx, h.claim("k"), h.never)
	_, lookup := h.box.Lookup(h.ctx, h.claim("k"))
	register := h.box.Register(h.ctx, inbox.Consumer{Name: h.consumer})
	for what, err := range map[string]error{"do": do, "look up": lookup, "register": register} {
		if inbox.ClassOf(err) != driver.Down {
			h.Errorf("%s: class %s, %v", what, inbox.ClassOf(err), err)
		}
	}
	h.f.Network.Up()
	h.want(inbox.Duplicate, h.claim("before"), h.never)
	h.want(inbox.Processed, h.claim("k"), h.write("k"))
	h.effects("k", 1)
}

// splitWhileDown checks a handler that ends the transaction itself right before the database goes
// away. The next copy finds out what happened: a claim that was committed is split, never a
// duplicate. One that was not committed runs again.
func splitWhileDown(h *faultTest) {
	if h.db.Raw == nil {
		h.Skip("the store gives no raw transaction")
	}
	for _, ending := range []string{"COMMIT", "ROLLBACK", ""} {
		for _, returned := range []error{nil, errors.New("no")} {
			key := fmt.Sprint(ending, returned)
			out, err := h.box.Do(h.ctx, h.claim(key), func(ctx context.Context) error {
				if err := h.db.Raw(ctx, h.insert(key)); err != nil {
					return err
				}
				if ending != "" {
					if err := errors.Join(h.db.Raw(ctx, ending), h.db.Raw(ctx, "BEGIN")); err != nil {
						return err
					}
				}
				h.f.Network.Down()
				_ = h.db.Raw(ctx, h.insert(key))
				return returned
			})
			if out != inbox.Failed || err == nil {
				h.Errorf("%s: %s, %v", key, out, err)
			}
			h.f.Network.Up()
			if ending == "COMMIT" {
				h.isSplit(h.claim(key))
			} else {
				h.want(inbox.Processed, h.claim(key), h.write(key))
			}
			h.effects(key, 1)
		}
	}
}

// claimOfAnotherInstance checks a handler that may have ended its transaction, and loses its
// connection. Meanwhile another instance processes a copy. That claim must not be marked split: it is
// not the one that this handler may have committed.
func claimOfAnotherInstance(h *faultTest) {
	if h.db.Raw == nil {
		h.Skip("the store gives no raw transaction")
	}
	other := h.open(inbox.Config{}, 0)
	for _, returned := range []error{nil, errors.New("no")} {
		key := fmt.Sprint(returned)
		out, err := h.box.Do(h.ctx, h.claim(key), func(ctx context.Context) error {
			if err := h.db.Raw(ctx, h.insert(key)); err != nil {
				return err
			}
			h.kill()
			h.wantOn(other, inbox.Processed, h.claim(key), h.write(key))
			return returned
		})
		if out != inbox.Failed || errors.Is(err, inbox.ErrSplit) {
			h.Errorf("the first instance: %s, %v", out, err)
		}
		h.want(inbox.Duplicate, h.claim(key), h.never)
		h.effects(key, 1)
	}
}

// backendKilledInHandler checks that everything is undone if the server ends the connection while
// the handler works, whether the handler returns that error, ignores it or does not notice. It is not
// the fault of the message. The next run succeeds at once.
func backendKilledInHandler(h *faultTest) {
	for key, then := range map[string]func(ctx context.Context) error{
		"returned":    h.write("returned"),
		"ignored":     func(ctx context.Context) error { _ = h.write("ignored")(ctx); return nil },
		"skipped":     func(ctx context.Context) error { _ = h.write("skipped")(ctx); return inbox.Skip },
		"not noticed": func(context.Context) error { return nil },
	} {
		out, err := h.box.Do(h.ctx, h.claim(key), func(ctx context.Context) error {
			if err := h.write(key)(ctx); err != nil {
				return err
			}
			h.kill()
			return then(ctx)
		})
		h.gone(key, out, err)
		h.absent(h.claim(key))
		h.want(inbox.Processed, h.claim(key), h.write(key))
		h.effects(key, 1)
	}
}

// gone fails the test unless the outcome says that the database went away, or that it may have.
func (h *faultTest) gone(key string, out inbox.Outcome, err error) {
	h.Helper()
	if c := inbox.ClassOf(err); out != inbox.Failed || c != driver.Down && c != driver.Unknown {
		h.Errorf("%s: outcome %s, class %s, %v; want failed, down", key, out, c, err)
	}
}

// backendKilledWhileWaiting checks that a copy whose connection ends while it waits for another's
// claim fails as Down without a call of the handler, or begins again on another connection.
func backendKilledWhileWaiting(h *faultTest) {
	if h.db.Waiting == nil {
		h.Skip("waiting sessions cannot be seen")
	}
	first, release := h.hold(h.open(inbox.Config{}, 0), "k")
	second := start(func() (inbox.Outcome, error) { return h.box.Do(h.ctx, h.claim("k"), h.write("k")) })
	h.waiting()
	h.kill() // both of them
	r := h.wait(second)
	release(errors.New("no"))
	h.wait(first)
	switch class := inbox.ClassOf(r.err); {
	case r.out == inbox.Processed:
		h.want(inbox.Duplicate, h.claim("k"), h.write("k"))
	case r.out == inbox.Failed && class == driver.Down:
		h.absent(h.claim("k"))
		h.want(inbox.Processed, h.claim("k"), h.write("k"))
	case r.out == inbox.Failed && class == driver.Unknown: // it began again, and its new connection ended during COMMIT
		if out, err := h.box.Do(h.ctx, h.claim("k"), h.write("k")); out != inbox.Processed && out != inbox.Duplicate {
			h.Errorf("after an unknown commit: %s, %v", out, err)
		}
	default:
		h.Errorf("second copy: %s, class %s, %v", r.out, class, r.err)
	}
	h.effects("k", 1)
}

// idleBackendsKilled checks that connections which died in the pool cost no message its run.
func idleBackendsKilled(h *faultTest) {
	first, release := h.hold(h.box, "one")
	h.want(inbox.Processed, h.claim("two"), h.write("two"))
	release(nil)
	h.wait(first)
	h.kill()
	calls := 0
	out, err := h.box.Do(h.ctx, h.claim("k"), func(ctx context.Context) error {
		calls++
		return h.write("k")(ctx)
	})
	if out != inbox.Processed || err != nil || calls != 1 {
		h.Errorf("%s, %v after %d calls", out, err, calls)
	}
	h.effects("k", 1)
}

// serverRestartedInHandler checks that what was committed survives a crash of the server. What was
// not is undone, and can run again.
func serverRestartedInHandler(h *faultTest) {
	h.want(inbox.Processed, h.claim("before"), h.write("before"))
	out, err := h.box.Do(h.ctx, h.claim("k"), func(ctx context.Context) error {
		if err := h.write("k")(ctx); err != nil {
			return err
		}
		h.f.Server.Restart(h.T)
		return h.write("k")(ctx)
	})
	h.gone("restart", out, err)
	h.want(inbox.Duplicate, h.claim("before"), h.never)
	h.absent(h.claim("k"))
	h.want(inbox.Processed, h.claim("k"), h.write("k"))
	h.effects("before", 1)
	h.effects("k", 1)
}
