package transactions

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func doNothing(ctx context.Context) error {
	inbox.NoWrites(ctx)
	return nil
}

func claimInLane(lane, kind string) inbox.Claim {
	c := newClaim()
	c.Fingerprint = inbox.Fingerprint([]byte(c.Key))
	c.Lane = lane
	c.Type = kind
	return c
}

func claimOneByOne(t *testing.T, box *inbox.Inbox, claims ...inbox.Claim) {
	t.Helper()
	for _, c := range claims {
		if out, err := box.Do(t.Context(), c, doNothing); out != inbox.Processed {
			t.Fatalf("%s: %s: %v", c, out, err)
		}
	}
}

func claimAtOnce(t *testing.T, box *inbox.Inbox, claims ...inbox.Claim) {
	t.Helper()
	done, err := box.DoBatch(t.Context(), "shop", claims, func(ctx context.Context, _ []int) error { return doNothing(ctx) })
	if err != nil || slices.Contains(done, false) {
		t.Fatalf("the batch has processed %v: %v", done, err)
	}
}

// wantLane compares the keys and types of a lane's claims.
func wantLane(t *testing.T, box *inbox.Inbox, lane string, all []inbox.Claim) {
	t.Helper()
	var got, want []string
	for _, c := range must(inboxlink.Of(box).Store.(sqldb.InboxStore).ClaimsOfLane(t.Context(), lane, 1000)) {
		got = append(got, c.Key+" "+c.Type)
	}
	for _, c := range all {
		if c.Lane == lane {
			want = append(want, c.Key+" "+wire.StoredLabel(c.Type))
		}
	}

	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("lane %.20q has %q, want %q", lane, got, want)
	}
}

// onEachStore includes the drivers without shortcuts.
func onEachStore(t *testing.T, test func(t *testing.T, box *inbox.Inbox)) {
	t.Run("sqlite", func(t *testing.T) {
		db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
		box := must(testinbox.Inbox(t, "sqlite", db, quiet(inbox.Config{})))
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "shop"}))
		test(t, box)
	})
	eachDriver(t, func(t *testing.T, d database) {
		test(t, d.open(t, inbox.Config{}).box)

		testkit.Exec(t, d.admin, "DELETE FROM processed_messages")
		test(t, d.open(t, inbox.Config{NoShortcuts: true}).box)
	}, pq, stdlib, native, mariaDB)
}

func TestEachClaimKeepsAnyLaneAndType(t *testing.T) {
	texts := []string{
		"", "1234", "1234 ", "Ada", "ada", `o'neil \ "x", ?$1`, "größe", "\x00\xff", strings.Repeat("x", 200), strings.Repeat("x", 1<<16),
	}
	onEachStore(t, func(t *testing.T, box *inbox.Inbox) {
		random := rand.New(rand.NewPCG(1, 2))
		var claims []inbox.Claim
		for range 80 {
			claims = append(claims, claimInLane(texts[random.IntN(len(texts))], texts[random.IntN(len(texts))]))
		}

		claimOneByOne(t, box, claims[:50]...)
		claimAtOnce(t, box, claims[50])
		claimAtOnce(t, box, claims[51:]...)
		for _, lane := range texts[1:] {
			wantLane(t, box, lane, claims)
		}
	})
}

func TestErasedLanesLeaveTheirClaims(t *testing.T) {
	onEachStore(t, func(t *testing.T, box *inbox.Inbox) {
		store := inboxlink.Of(box).Store.(sqldb.InboxStore)
		own, redriven, spare, other := claimInLane("7", "a"), claimInLane("7", "b"), claimInLane("7", "c"), claimInLane("7", "d")
		redriven.Key = wire.RedrivePrefix(own.Key) + "20270110-1"
		spare.Key = keyalias.Spare(own).Key
		other.Key = own.Key + "x" // only begins alike; a digit could give a later key of newClaim
		claimOneByOne(t, box, own, redriven, spare, other)

		const large = 520 // more than one transaction takes
		var claims []inbox.Claim
		for range large {
			claims = append(claims, claimInLane("1234", "order.paid"))
		}
		claimAtOnce(t, box, claims...)

		keys := []string{own.Key, claims[0].Key}
		counted := must(store.CountLanes(t.Context(), "1234", keys))
		if erased := must(store.EraseLanes(t.Context(), "1234", keys)); counted != large+3 || erased != counted {
			t.Errorf("counted %d and erased %d, want %d", counted, erased, large+3)
		}
		wantLane(t, box, "1234", nil)
		wantLane(t, box, "7", []inbox.Claim{other})

		if out, err := box.Do(t.Context(), own, doNothing); out != inbox.Duplicate {
			t.Errorf("a copy is %s: %v", out, err)
		}
	})
}

func TestALaneCostsNoRoundTrip(t *testing.T) {
	eachDriverWithoutHeartbeats(t, func(t *testing.T, d database) {
		d, proxy := d.proxied(t)
		s := d.open(t, inbox.Config{})
		s.warm(take, 1)

		trips := func(lane, kind string) (single, batch int64) {
			before := proxy.RoundTrips()
			claimOneByOne(t, s.box, claimInLane(lane, kind))
			between := proxy.RoundTrips()
			claimAtOnce(t, s.box, claimInLane(lane, kind), claimInLane(lane, kind))
			return between - before, proxy.RoundTrips() - between
		}

		trips("", "") // the first batch prepares its statement
		single, batch := trips("", "")
		singleInLane, batchInLane := trips("1234", "order.paid")
		t.Logf("%d round trips for a message, and %d for a batch", singleInLane, batchInLane)
		if singleInLane != single || batchInLane != batch {
			t.Errorf("without a lane, they take %d and %d", single, batch)
		}
	}, pq, stdlib, native, mariaDB)
}

func TestATableOfTheUserNeedsNoColumnsForLanes(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		if d.driver == mariaDB {
			testkit.Exec(t, d.admin, "DROP INDEX sekali_claims_lane ON processed_messages")
		}
		testkit.Exec(t, d.admin, "ALTER TABLE processed_messages DROP COLUMN sekali_lane, DROP COLUMN sekali_type, ADD COLUMN own int")

		box := d.open(t, inbox.Config{}).box
		for range warmUp {
			claimOneByOne(t, box, claimInLane("1234", "order.paid"))
		}
		claimAtOnce(t, box, claimInLane("1234", "order.paid"), claimInLane("", ""))

		wantLane(t, box, "1234", nil)
		must(inboxlink.Of(box).Store.(sqldb.InboxStore).EraseLanes(t.Context(), "1234", []string{"1"}))
	}, pq, stdlib, native, mariaDB)
}
