package order_test

import (
	"cmp"
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

func TestRegistry(t *testing.T) {
	for database := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, database)
			t.Run("the taker of a former name keeps its groups", s.takenName)
			t.Run("a former name is not free before its groups have moved", s.leftGroups)
			t.Run("groups go to the last consumer that had the name", s.twoRenames)
			t.Run("a change of ordering is refused", s.changedOrdering)
			t.Run("held messages keep ordering on", s.heldWithoutRecord)
		})
	}
}

// start starts a consumer of queue "q", with ordering unless c is nil, and stops it again.
func (s shop) start(t *testing.T, name string, c *order.Config) error {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	defer s.box.Ended(ctx, name)

	config := stack.Options{Config: stack.Config{Consumer: name}, Delayer: new(rig).delay, Logger: quiet}
	if c != nil {
		config.Order = s.store.By(*c)
	}
	ordered, err := stack.New(s.box, &rig{}, config)
	testkit.Must(t, err)
	return cmp.Or(ordered.Register(ctx, "q"), ordered.StartOrder(ctx, "q"))
}

func (s shop) renameStopped(t *testing.T, from, to string) {
	t.Helper()
	_, err := s.box.Rename(t.Context(), from, to, inbox.Note{Who: "ana", Why: "clearer", Stopped: true})
	testkit.Must(t, err)
}

// takeName registers a consumer of another service.
func (s shop) takeName(t *testing.T, name string) error {
	return s.box.Register(t.Context(), inbox.Consumer{Name: name, Queue: "other", Service: "audit"})
}

// hold gives a consumer a group that is done up to 1, and holds number 3.
func (s shop) hold(t *testing.T, name, group string) {
	for _, statement := range []string{
		"INSERT INTO sekali_order_groups (consumer, group_key, done, sweep_at) SELECT name, '" + group + "', 1, horizon",
		"INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at) " +
			"SELECT name, '" + group + "', 3, 'd', 'k', 'm', horizon",
	} {
		_, err := s.db.Exec(statement + " FROM sekali_consumers WHERE name = '" + name + "'")
		testkit.Must(t, err)
	}
}

func (s shop) wantOwner(t *testing.T, group, want string) {
	t.Helper()
	for _, table := range []string{"sekali_order_groups", "sekali_order_held"} {
		var got string
		testkit.Must(t, s.db.QueryRow("SELECT consumer FROM "+table+" WHERE group_key = '"+group+"'").Scan(&got))
		if got != want {
			t.Errorf("%s: group %s belongs to %q, want %q", table, group, got, want)
		}
	}
}

func (s shop) takenName(t *testing.T) {
	testkit.Must(t, s.start(t, "changes", &order.Config{}))
	s.hold(t, "changes", "own")
	s.renameStopped(t, "changes", "stock")
	testkit.Must(t, s.start(t, "stock", &order.Config{}))

	testkit.Must(t, s.takeName(t, "changes"))
	s.hold(t, "changes", "foreign")
	testkit.Must(t, s.start(t, "stock", &order.Config{}))
	testkit.Must(t, private.Of(s.store).FollowRename(t.Context(), s.box, "stock"))
	s.wantOwner(t, "own", "stock")
	s.wantOwner(t, "foreign", "changes")
}

func (s shop) leftGroups(t *testing.T) {
	testkit.Must(t, s.start(t, "a", &order.Config{}))
	s.hold(t, "a", "left")
	s.renameStopped(t, "a", "b")
	s.renameStopped(t, "b", "c")
	says(t, s.takeName(t, "a"), `start "c" once`)

	s.renameStopped(t, "c", "b")
	testkit.Must(t, s.start(t, "b", &order.Config{}))
	testkit.Must(t, s.takeName(t, "a"))
	s.wantOwner(t, "left", "b")
}

func (s shop) twoRenames(t *testing.T) {
	testkit.Must(t, s.start(t, "shared", &order.Config{}))
	s.renameStopped(t, "shared", "first")
	testkit.Must(t, s.start(t, "first", &order.Config{}))
	testkit.Must(t, s.takeName(t, "shared"))
	s.hold(t, "shared", "twice")
	s.renameStopped(t, "shared", "second")

	testkit.Must(t, s.start(t, "first", &order.Config{}))
	testkit.Must(t, private.Of(s.store).FollowRename(t.Context(), s.box, "second"))
	s.wantOwner(t, "twice", "second")
}

func (s shop) changedOrdering(t *testing.T) {
	testkit.Must(t, s.start(t, "plain", nil))
	says(t, s.start(t, "plain", &order.Config{}), "--order 'group header:sekali_group; number header:sekali_number'")
	testkit.Must(t, s.start(t, "plain", nil))

	testkit.Must(t, s.start(t, "sorted", &order.Config{}))
	s.renameStopped(t, "sorted", "resorted")
	says(t, s.start(t, "resorted", nil), "--order 'off'")
	says(t, s.start(t, "resorted", &order.Config{Group: "json:/id"}), "--order 'group json:/id; number header:sekali_number'")
	says(t, s.start(t, "resorted", &order.Config{Number: "json:/v"}), "--order 'group header:sekali_group; number json:/v'")
	testkit.Must(t, s.start(t, "resorted", &order.Config{Group: " header:sekali_group", MaxHeld: 5, ViaQueue: true}))
}

// An older release has left no record of its ordering.
func (s shop) heldWithoutRecord(t *testing.T) {
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "old", Queue: "q", KeyRule: inbox.DefaultKey.String()}))
	s.hold(t, "old", "unrecorded")
	says(t, s.start(t, "old", nil), "1 held messages")

	s.renameStopped(t, "old", "older")
	says(t, s.start(t, "older", nil), "1 held messages")
	testkit.Must(t, s.start(t, "older", &order.Config{}))
	s.wantOwner(t, "unrecorded", "older")
}
