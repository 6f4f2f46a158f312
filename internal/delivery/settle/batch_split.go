package settle

import (
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// runBatch processes a batch, and splits it after a failure to find the messages at fault. Those that the handler
// blames wait until it is known whether others succeed. clean reports that one transaction processed the whole batch.
func (b *Batcher[M]) runBatch(batch []*member[M]) (clean bool) {
	var blamed []*member[M]
	succeeded, all := false, len(batch)
	defer func() {
		for _, w := range blamed {
			w.blamed = succeeded
			w.done <- false
		}
	}()
	waits := backoff.New(retryFirst, retryLimit)
	for try := 1; len(batch) > 0; try++ {
		done, failures, err := b.runOnce(batch)
		e, _ := errors.AsType[*inbox.Error](err)
		again := e != nil && e.Claimed && (e.Class == driver.Transient || e.Class == driver.Plain || e.Class == driver.Permanent)
		if again && noteWaits(batch, failures, e) {
			again = false
		}
		switch {
		case !again || len(batch) <= batchFew:
			// Processed, or each message has to run alone.
			succeeded = slices.Contains(done, true)
			for i, w := range batch {
				if w.ran && errors.Is(err, inbox.ErrSplit) {
					w.split = &inbox.Error{Op: "claim", Claim: w.claim, Class: driver.Permanent, Err: e.Err}
				}
				w.done <- done[i]
			}
			return err == nil && len(batch) == all
		case len(failures) > 0:
			rest := batch[:0:0]
			for i, w := range batch {
				if failures[i] == nil {
					rest = append(rest, w)
				} else {
					blamed = append(blamed, w)
				}
			}
			batch, try = rest, 0
		case e.Class == driver.Transient && try < batchTries:
			_ = backoff.Sleep(batch[0].ctx, waits.Next())
		default:
			b.settler.config.Logger.Debug("a batch failed, so its messages run in smaller ones", "consumer", batch[0].claim.Consumer, "messages", len(batch), "err", e.Err)
			batch, try = b.search(batch), 0
		}
	}
	return false
}

// search processes a batch that has failed, a third at a time, and returns what is left after the first failure. While
// the parts succeed, the rest must fail, so it is not run. Thirds roll back half as many messages as halves would.
func (b *Batcher[M]) search(batch []*member[M]) (rest []*member[M]) {
	for clean := true; clean && len(batch) > batchFew; {
		n := max(len(batch)/3, batchFew)
		clean, batch = b.runBatch(batch[:n]), batch[n:]
	}
	return batch
}

// noteWaits marks the members for which the handler returned inbox.RetryAfter. It reports whether that was for the
// whole batch.
func noteWaits[M Message](batch []*member[M], failures inbox.Failures, e *inbox.Error) (whole bool) {
	for i, w := range batch {
		err := failures[i]
		if len(failures) == 0 && w.ran && e.Class == driver.Plain {
			err = e.Err
		}
		if errors.Is(err, txn.ErrCodecUnavailable) { // it runs alone, and pauses the consumer
			continue
		}
		if errors.Is(err, txn.ErrNotYet) { // only a run of its own shows that this message is the early one
			continue
		}

		if _, wanted := inbox.RetryDelay(err); wanted && inbox.ClassOf(err) == driver.Plain {
			w.retryAfter = &inbox.Error{Op: e.Op, Claim: w.claim, Class: driver.Plain, Claimed: true, Err: err}
			whole = len(failures) == 0
		}
	}
	return whole
}
