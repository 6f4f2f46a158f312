package recovery

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Subscription is what a consumer with the setting has declared about one of its topics.
type Subscription struct {
	// Consumer is its name at the time. After a rename, that is a former name until it starts again.
	Consumer string
	Topic    string
	// Broker is the name of the broker or virtual host, as in sekali_sent. Empty if it has none.
	Broker string
	// Owner is that of the consumer's outbox.
	Owner string
	// FirstHorizon is the horizon of its first registration, or zero if that is not known. Any other horizon is taken
	// for the cutoff of a purge.
	FirstHorizon time.Time
	// DerivesSince is the time since which all its instances derive event IDs and call keys, or zero if one does not.
	// It is as of the consumer's last start: Store.DerivesSince adds what has happened since.
	DerivesSince time.Time
}

// Subscriptions returns those of all consumers.
func (s *Store) Subscriptions(ctx context.Context) (all []Subscription, err error) {
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var sub Subscription
			scan(&sub.Consumer, &sub.Topic, &sub.Broker, &sub.Owner,
				sqldb.Micros{Into: &sub.FirstHorizon}, sqldb.Micros{Into: &sub.DerivesSince})
			all = append(all, sub)
		}, "SELECT consumer, topic, broker, outbox_owner, "+q.Time("first_horizon")+", "+q.Time("derives_since")+
			" FROM sekali_subscriptions WHERE topic <> '' ORDER BY consumer, topic")
	})

	return all, err
}

// Declare records that a program of this database has the setting, which a producer that has sent nothing would not show
// otherwise. Its row has no consumer and no topic, so it is no subscription. Any other row will do, too.
func (s *Store) Declare(ctx context.Context) error {
	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		// If another instance is faster, the INSERT fails, and this runs again.
		if !q.One([]any{new(int)}, "SELECT 1 FROM sekali_subscriptions LIMIT 1") {
			q.Exec("INSERT INTO sekali_subscriptions (consumer, topic, broker, outbox_owner) VALUES ('', '', '', '')")
		}
		return nil
	})
}
