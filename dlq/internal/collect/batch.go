package collect

// A letter's ID is its place in a redrive, so a collector stores letters strictly in the order in which they arrive. A
// transaction for each would be slow, so it first tries to store a batch in as few as its size allows. Whatever that leaves,
// it stores singly, which finds out whether a letter or the database is at fault.

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/drain"
)

// These limits keep one INSERT far below what a database accepts.
const (
	maxCollectedTogether = 100
	maxCollectedBytes    = 1 << 20
)

// collector stores the messages of dead letter queues in a table.
type collector struct {
	Config

	letters      *Intake
	unregistered func(diedIn string) // see letter.Collecting
	concurrent   bool                // see letter.Collecting
	hurried      bool                // see letter.Collecting

	// renewed has the messages of the current batch that were replaced by a copy. Each batch has its own collector value.
	renewed map[*message.Message]bool
}

func (l *Intake) newCollector(c Config) collector {
	c.Confirm = l.confirmOnce(c.Confirm)
	return collector{Config: c, letters: l}
}

// NewBatchCollector implements letter.NewCollector.
func (l *Intake) NewBatchCollector(config letter.Collecting) func([]*message.Message) []error {
	c := l.newCollector(Config{
		Queue: config.Queue, Unstorable: config.Unstorable, Merged: config.Merged, Confirm: config.Confirm,
	})
	c.unregistered = config.Unregistered
	c.concurrent = config.Concurrent
	c.hurried = config.Hurried

	return c.collectBatch
}

// collectBatch is a drain.Store.
func (c collector) collectBatch(batch []*message.Message) []error {
	c.renewed = make(map[*message.Message]bool)
	results := make([]error, len(batch))
	stored := 0
	for {
		n := c.collectTogether(batch[stored:])
		if n == 0 {
			break
		}
		ackBeforeWaiting(batch, batch[stored:stored+n])
		stored += n
	}

	var outage error
	for i := stored; i < len(batch); i++ {
		err := outage // a try would only wait for the same timeout, or overtake the letter that has failed
		if outage == nil {
			var databaseFailed bool
			databaseFailed, err = c.collectPatiently(batch[i:])
			if databaseFailed {
				err = fmt.Errorf("%w: %w", drain.ErrOutage, err)
				outage = err
			}
		}
		if err != nil {
			results[i] = c.failure(batch[i], err)
			continue
		}

		stored++
		ackBeforeWaiting(batch, batch[i:i+1])
	}

	if stored == 0 && !c.hurried {
		ctx, cancel := letter.UntilStopping(batch[0].Context())
		defer cancel()
		_ = backoff.Sleep(ctx, returnPause)
	}

	return results
}

// ackBeforeWaiting acks the stored letters of a batch, because a later one may have to wait for the database. A single
// message is left to its caller, which may be a router.
func ackBeforeWaiting(batch, stored []*message.Message) {
	if len(batch) == 1 {
		return
	}
	for _, msg := range stored {
		msg.Ack()
	}
}

// failure logs why a message stays in its queue, and returns its result.
func (c collector) failure(msg *message.Message, err error) error {
	if !errors.Is(err, errAlive) { // Confirm knows
		c.letters.Logger.Error("dead letter could not be stored, it goes back to its queue", "uuid", msg.UUID, "err", err)
	}

	return fmt.Errorf("collect dead letter %q: %w", msg.UUID, err)
}

// collectTogether stores the first messages of a batch in one transaction, and returns their number. It returns 0 after
// any error, which the next try of a single message then reports.
func (c collector) collectTogether(batch []*message.Message) (stored int) {
	if len(batch) < 2 {
		return 0
	}
	deaths := c.readDeaths(batch)
	if len(deaths) < 2 {
		return 0
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(batch[0].Context()), collectTimeout)
	defer cancel()
	all, err := c.letters.Consumers(ctx)
	if err != nil {
		return 0
	}
	for _, d := range deaths {
		if !d.Evident(c.Queue) && d.RefuseWorkQueue(all) != nil {
			return 0
		}
	}

	if dead.Assign(ctx, all, deaths...) != nil || c.storeDeaths(ctx, deaths...) != nil {
		return 0
	}
	c.letters.reportJob(ctx, history.Collector, deaths[0].Source, nil)

	return len(deaths)
}

// readDeaths reads the first messages of a batch, as far as they are storable dead letters that fit one statement.
func (c collector) readDeaths(batch []*message.Message) (deaths []*dead.Death) {
	size := 0
	for _, msg := range batch[:min(len(batch), maxCollectedTogether)] {
		d, unstorable := dead.ReadDeath(msg, c.Queue, "")
		dead := d.Evident(c.Queue)
		if dead {
			letter.ReturnsOf(msg.Context()).Collected()
		}

		size += len(d.Envelope) + len(d.Message.Body)
		if unstorable != nil || size > maxCollectedBytes || !dead && !c.Confirm(d.Source) {
			break
		}
		deaths = append(deaths, d)
	}

	return deaths
}

// storeDeaths stores letters in one transaction, and then tells those who want to know.
func (c collector) storeDeaths(ctx context.Context, deaths ...*dead.Death) error {
	if err := c.letters.store(ctx, deaths...); err != nil {
		return err
	}

	for _, d := range deaths {
		if d.Merged && c.Merged != nil {
			c.Merged()
		}
		if d.Unregistered && d.Queue != "" && c.unregistered != nil {
			c.unregistered(d.Queue)
		}
	}

	return nil
}
