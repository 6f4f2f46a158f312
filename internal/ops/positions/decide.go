package positions

import (
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Target says where the positions go.
type Target string

// The targets.
const (
	Group  Target = "group"
	Oldest Target = "oldest"
	// Newest is the end of the log, or the first record of a transaction that is still open.
	Newest Target = "newest"
	Time   Target = "time"
	// Mirror is the place in a copy of the topic that matches the position in the original.
	Mirror Target = "mirror"
)

// Request is what an operator has asked for.
type Request struct {
	To Target
	// At is for the target Time.
	At time.Time
	// Rebuild deletes the consumer's claims and the positions of its ordered groups.
	Rebuild       bool
	AcceptLoss    bool
	AcceptRepeats bool
}

// Counts says what a new position means for the records. Where the evidence is incomplete, Repeated and Passed are too
// high rather than too low.
type Counts struct {
	// Duplicates are read again, and skipped by their claims.
	Duplicates int64 `json:"duplicates"`
	// Repeated are finished records that run again.
	Repeated int64 `json:"run_again"`
	// Passed never run, although they are unfinished, or belong to a rebuild.
	Passed int64 `json:"passed"`
}

// Facts are the input of Refusals.
type Facts struct {
	Counts

	Database string
	Consumer inbox.Consumer
	// Running says that an instance sends heartbeats.
	Running bool
	// Settling is how much longer a handler from before the pause can commit.
	Settling   time.Duration
	Recovering bool
	// BehindGroup says that the group is ahead of a stored position, and also of the new position.
	BehindGroup bool

	// Moves says that the topic is not the one of the stored positions.
	Moves bool
	// Deployed says that instances have found the new topic, and have stopped all partitions.
	Deployed bool
	// ReusesKeys says that future records would get the idempotency keys of finished records.
	ReusesKeys bool

	// These are read only for a rebuild.
	Stored, Letters, Held int64
}

// Refusals returns every reason not to set the positions, each with its fix.
func Refusals(r Request, f Facts) []advice.Text {
	var all refusals
	name := f.Consumer.Name
	recovery := advice.Recover.With(f.Database).Why()

	all.addf(f.Recovering, "%s is being recovered, which moves its positions: finish that with %s", f.Database, recovery)
	all.addf(f.BehindGroup, "the group is ahead of the database. After a restore, run %s; otherwise see %s",
		recovery, advice.OffsetsList)
	all.addf(!f.Consumer.Paused(), "%s is not paused: %s", name, advice.Pause.With(name).Why())
	all.addf(f.Moves && f.Running && !f.Deployed,
		"an instance may still read the old topic: stop all instances (a killed one counts for 30 s)")
	all.addf(f.ReusesKeys && !r.Rebuild, "new records would get the keys of old ones, because the key rule has the "+
		"offset: first add header:sekali_record_time to the rule")

	if r.Rebuild {
		return append(all, rebuildRefusals(r, f)...)
	}

	exact := ""
	if f.Moves && r.To != Mirror {
		exact = "give --mirror-of for the exact position, or "
	}
	all.addf(f.Passed > 0 && !r.AcceptLoss, "%s may never run: %sadd --accept-loss. After a restore, instead run %s",
		advice.Plural(f.Passed, "unread record"), exact, recovery)
	all.addf(f.Repeated > 0 && !r.AcceptRepeats, "no claim was found for %s that may have run already: "+
		"%sadd --accept-repeats", advice.Plural(f.Repeated, "record"), exact)

	return all
}

// rebuildRefusals keeps newer messages from running before the records of the rebuild.
func rebuildRefusals(r Request, f Facts) refusals {
	var all refusals
	name := f.Consumer.Name

	all.addf(ledgers.MakesCalls(f.Consumer), "%s makes calls, which a rebuild does not repeat: "+
		"send the messages with new IDs", name)
	all.addf(f.Running && f.Settling > 0, "a handler from before the pause may still commit: "+
		"try again in %s, or stop all instances", f.Settling.Round(time.Second))
	all.addf(f.Stored > 0, "%s would overtake the rebuild: resume the consumer until no retry is left, see %s",
		advice.Plural(f.Stored, "stored record"), advice.Status)
	all.addf(f.Letters > 0, "the rebuild runs the records of %s again: first redrive or discard what is in %s",
		advice.Plural(f.Letters, "open dead letter"), advice.DLQList.Flag("--consumer", name))
	all.addf(f.Held > 0, "ordering holds %s: first close the gaps in %s",
		advice.Plural(f.Held, "message"), advice.OrderList)
	all.addf(f.Passed > 0 && !r.AcceptLoss, "the rebuild lacks up to %s, deleted by Kafka or before the new position: "+
		"add --accept-loss", advice.Plural(f.Passed, "record"))

	return all
}

type refusals []advice.Text

func (r *refusals) addf(applies bool, format string, args ...any) {
	if applies {
		*r = append(*r, advice.Textf(format, args...))
	}
}
