package sqldb

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// InboxStore is what every SQL store of an inbox has beyond package driver. Redis and the stores that users write have
// none of it, so callers assert this interface, and do without the feature on those.
type InboxStore interface {
	// RefreshConsumer is driver.Admin.Consumer, but ends ReplyTimeout after it got a connection: claims wait for it.
	RefreshConsumer(ctx context.Context, name string) (c driver.Consumer, ok bool, err error)
	// ReportAll is driver.Admin.Report, in one transaction, for consumers that have the state of p.
	ReportAll(ctx context.Context, p driver.Process, consumers []string) error
	// ActionsOf returns the entries of the audit log with this ID, oldest first.
	ActionsOf(ctx context.Context, id string) ([]driver.Action, error)

	// ClaimsTable describes the table of claims.
	ClaimsTable() ClaimsTable
	// ClaimOwners returns the consumer names that have rows in the table, registered or not.
	ClaimOwners(ctx context.Context) ([]string, error)
	// ReadKeys calls read in one read-only transaction, which only ctx limits.
	ReadKeys(ctx context.Context, read func(KeyReader) error) error
	// ClaimsOfLane returns the newest claims of all consumers with this lane, the newest first, and without their prints.
	ClaimsOfLane(ctx context.Context, lane string, limit int) ([]driver.Claim, error)
	// EraseLanes takes the lane and the type from each claim that has this lane, or one of these stored keys. The claims
	// stay. It returns how many it has changed, also after an error. CountLanes returns how many it would change.
	EraseLanes(ctx context.Context, lane string, keys []string) (int64, error)
	CountLanes(ctx context.Context, lane string, keys []string) (int64, error)
	// NeverHadKeys reports that a consumer has no claim, call, held message or ordered group, and still has its first
	// horizon. It returns false if the first horizon is not recorded.
	NeverHadKeys(ctx context.Context, c driver.Consumer) (bool, error)
	// NeverPurged reports that a consumer still has its first horizon. It returns false if that is not recorded.
	NeverPurged(ctx context.Context, consumer string) (bool, error)
	// ResponseKeys takes keys in stored form, and returns each key whose claim has a stored body.
	ResponseKeys(ctx context.Context, consumer string, keys []string) ([]string, error)
	// CopyClaims gives to the claims of from that it lacks, with their times, prints and lanes, unless one of the two
	// rows has changed. It adds the action to the audit log in the same transaction.
	CopyClaims(ctx context.Context, from, to driver.Consumer, action driver.Action) (copied int64, err error)
	// OldestQueued returns when the oldest row of some queues was stored in sekali_queued, or zero if there is none.
	OldestQueued(ctx context.Context, queues []string) (time.Time, error)
	// ResponseBody returns the body that was stored with a claim, or nil. key is in stored form.
	ResponseBody(ctx context.Context, consumer, key string) ([]byte, error)
	// PurgeResponses deletes some of a consumer's responses from before cutoff. more reports that others may be left.
	PurgeResponses(ctx context.Context, consumer string, cutoff time.Time) (more bool, err error)

	// Origins returns, by consumer, what its IDs are derived from, where its name does not tell.
	Origins(ctx context.Context) (map[string]string, error)
	// SetOrigin stores an origin, unless the consumer has one. It follows a rename.
	SetOrigin(ctx context.Context, consumer, origin string) error

	// Retirements returns when each retired consumer was retired.
	Retirements(ctx context.Context) (map[string]time.Time, error)
	// Retire retires a consumer whose row is still c, and adds the action to the audit log in the same transaction.
	// A retirement ends with the consumer's next heartbeat, so a release that knows nothing of retirements ends it, too.
	Retire(ctx context.Context, c driver.Consumer, action driver.Action) error

	// SwapTopics records the topics of registered consumers, and returns the former topics of all. Both are by consumer.
	SwapTopics(ctx context.Context, topics map[string][]string) (former map[string][]string, err error)
	// Sources returns the queues and groups of the consumers whose names do not show them.
	Sources(ctx context.Context) (map[string][]Source, error)
	// SetSources replaces the sources of these consumers.
	SetSources(ctx context.Context, sources map[string][]Source) error

	// Outages returns the log of the times in which a consumer did not work.
	Outages(ctx context.Context, consumer string) (outage.Log, error)
	// RecordStates adds the states of this instance to the logs of its consumers.
	RecordStates(ctx context.Context, states map[string]outage.State) error

	// ReservePurges reserves each of the consumers that is due, unless it is reserved already. After an error, the
	// consumers in the plan's Mine may be reserved. Instances share their periodic purges in this way. A reservation
	// only saves work: two purges at once are safe, so it needs no owner.
	ReservePurges(ctx context.Context, consumers []string, policy PurgePolicy) (PurgePlan, error)
	// ExtendPurges lets the reservations end so long from now. Zero releases them.
	ExtendPurges(ctx context.Context, consumers []string, reservation time.Duration) error
	// RecordPurge records a complete purge.
	RecordPurge(ctx context.Context, consumer string, began time.Time, keep time.Duration) error
}
