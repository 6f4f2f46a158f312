package console

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// runningReplay is a replay of this console. A second submission of its form waits for the same answer.
type runningReplay struct {
	once     sync.Once
	answered chan struct{}
	err      error // valid once answered is closed
}

func (run *runningReplay) answer(err error) {
	run.once.Do(func() {
		run.err = err
		close(run.answered)
	})
}

// replay answers when the first messages are sent, and continues after the request. A repeat finishes a replay that has no
// end in the audit log. If another console still runs that one, messages are sent twice, and the consumer skips the copies.
func (h *Handler) replay(r *http.Request, note dlq.Note, done action.Record) (string, error) {
	next := "missing?" + url.Values{"since": {r.PostFormValue("since")}}.Encode()
	if slices.ContainsFunc(done, func(entry system.Action) bool { return replay.Finished(entry.Action) }) {
		return next, nil
	}

	sel, err := periodOf(r)
	sel.Database = r.PostFormValue("database")
	sel.Consumer = r.PostFormValue("consumer")
	switch {
	case err != nil:
		return "", err
	case h.system.Partial() != nil:
		return "", unchanged(h.system.Partial())
	case note.Why == "":
		return "", dlq.ErrNoNote
	case sel.Consumer == "":
		return "", errors.New("choose a consumer")
	}

	c := replay.Config{Note: note, Continues: len(done) > 0, Intact: r.PostFormValue("intact") != ""}
	if err := limitToShown(&c, r.PostFormValue("last"), sel.Consumer); err != nil {
		return "", err
	}

	stored, isRunning := h.replays.LoadOrStore(note.ID, &runningReplay{answered: make(chan struct{})})
	run, _ := stored.(*runningReplay)
	if !isRunning {
		if err := h.start(func() { h.runReplay(run, sel, c) }); err != nil {
			run.answer(err)
		}
	}

	select {
	case <-run.answered:
		return next, run.err
	case <-r.Context().Done():
		return "", r.Context().Err()
	}
}

// limitToShown limits a replay to the messages that the page has compared. last is the result of replayPage.Last. A script
// sends none, because it was shown nothing.
func limitToShown(c *replay.Config, last, consumer string) error {
	if last == "" {
		return nil
	}
	invalid := fmt.Errorf("the form's field last is %q: load the page again", last)
	ids, err := url.ParseQuery(last)
	if err != nil {
		return invalid
	}

	newest := make(replay.Bounds)
	beforePage := make(replay.Bounds)
	for producer := range ids {
		id, err := strconv.ParseInt(ids.Get(producer), 10, 64)
		if err != nil {
			return invalid
		}
		newest[producer] = id
		beforePage[producer] = id - reconciled
	}

	lacksOlder := false
	c.Only = func(_ *replay.Plan, m *reconcile.Kept) bool {
		lacksOlder = lacksOlder || beforePage.Include(m)
		return newest.Include(m)
	}
	c.Confirm = func(replay.Replayed) error {
		if lacksOlder { // leaving them out would let the newer ones overtake them
			return advice.Errorf("%w: %s also lacks older messages than this page compares: use %s",
				replay.ErrRefused, consumer, advice.Replay.With(consumer).Why())
		}
		return nil
	}

	return nil
}

func (h *Handler) runReplay(run *runningReplay, sel reconcile.Selection, c replay.Config) {
	c.Progress = func(replay.Progress) { run.answer(nil) }
	result, err := replay.Run(h.ctx, h.system, sel, c)
	h.replays.Delete(c.Note.ID)

	planned, _ := result.Total()
	switch {
	case err == nil && planned == 0 && !c.Continues:
		err = shown.Changedf("%s lacks none of the messages that the page has compared", sel.Consumer)
	case errors.Is(err, sqldb.ErrRepeated): // another console has got the same form, and has begun first
		err = nil
	case err != nil && !errors.Is(err, replay.ErrRefused):
		h.config.Logger.Warn("a replay of the web console has stopped: start it again", "consumer", sel.Consumer, "err", err)
	}
	run.answer(err)
}
