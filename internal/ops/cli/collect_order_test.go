package cli

import (
	"database/sql"
	"fmt"
	"math"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// failWrites makes so many inserts of letters fail, as soon as PostgreSQL's table has 11 letters.
const failWrites = `CREATE SEQUENCE failures;
CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	IF (SELECT count(*) FROM sekali_dead_letters) < 11 THEN RETURN NEW; END IF;
	IF nextval('failures') > %d THEN RETURN NEW; END IF;
	RAISE 'the disk is full' USING ERRCODE = 'disk_full';
END $$;
CREATE TRIGGER fail BEFORE INSERT ON sekali_dead_letters FOR EACH ROW EXECUTE FUNCTION fail()`

// expire makes n letters without a delivery count. A collector that stops moves counted ones to the end of their queue.
func (p *plainTeam) expire(n int) {
	p.t.Helper()
	ttl := amqp.Table{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dead"}
	testkit.Declare(p.t, p.channel, ttl, "unread")
	for i := range n {
		testkit.Must(p.t, p.channel.Publish("", "unread", false, false, amqp.Publishing{MessageId: plainID(i)}))
	}
	p.awaitDepth("orders.dead", n)
}

// failWrites lets so many writes of letters fail, and returns the database.
func (p *plainTeam) failWrites(failures int) *sql.DB {
	p.t.Helper()
	p.collect(0)
	db, err := sql.Open("pgx", p.dsn)
	testkit.Must(p.t, err)
	p.t.Cleanup(func() { _ = db.Close() })
	_, err = db.ExecContext(p.t.Context(), fmt.Sprintf(failWrites, failures))
	testkit.Must(p.t, err)

	return db
}

// wantInOrder checks that n letters have their IDs in the order in which they died.
func (p *plainTeam) wantInOrder(n int) {
	p.t.Helper()
	var got, want []string
	for i, row := range p.call("dlq", "list", "--oldest", "--limit", "0", "--json").wants(exitDone).lines() {
		got = append(got, fmt.Sprint(row["message_id"]))
		want = append(want, plainID(i))
	}
	if len(got) != n || !slices.Equal(got, want) {
		p.t.Errorf("the letters are %v", got)
	}
}

func TestRejectedLettersKeepTheirOrderThroughAFailedWrite(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const n = 60
	team := newPlainTeam(t, places[1], "quorum")
	team.failWrites(18) // it outlasts the five tries each of two batches and of one letter, and the probe

	team.fail(nil, slices.Repeat([]string{"order.created"}, n)...)
	team.collect(n)
	team.wantInOrder(n)
}

func TestLettersGetTheirIDsInOrderAfterAnOutage(t *testing.T) {
	t.Parallel()
	const n = 60
	for _, queueType := range []string{"classic", "quorum"} {
		// After a short outage, the database would take the prefetched letters again.
		for _, failures := range []int{18, math.MaxInt32} {
			t.Run(fmt.Sprint(queueType, failures), func(t *testing.T) {
				t.Parallel()
				team := newPlainTeam(t, places[1], queueType)
				db := team.failWrites(failures)

				team.expire(n)
				team.call("dlq", "collect", "orders.dead", "--until-empty")
				left := n - testkit.Count(t, db, "SELECT count(*) FROM sekali_dead_letters")
				team.awaitDepth("orders.dead", left)

				_, err := db.ExecContext(t.Context(), "DROP TRIGGER fail ON sekali_dead_letters")
				testkit.Must(t, err)
				team.collect(left)
				team.wantInOrder(n)
			})
		}
	}
}
