package rabbit_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// twoLockers returns the publishers of two processes on one virtual host.
func twoLockers(t *testing.T) (lockers [2]*rabbit.Publisher) {
	url := testkit.NewVirtualHost(t)
	for i := range lockers {
		conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
		testkit.Must(t, err)
		t.Cleanup(func() { testkit.Must(t, conn.Close()) })
		lockers[i], err = rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
		testkit.Must(t, err)
	}

	return lockers
}

func awaitLock(t *testing.T, p *rabbit.Publisher) (unlock func()) {
	t.Helper()
	testkit.Until(t, "the lock is free", func() (ok bool) {
		unlock, ok = p.TryLockBindings(t.Context())
		return ok
	})

	return unlock
}

func TestTheLockOnBindingsHasOneHolder(t *testing.T) {
	t.Parallel()
	lockers := twoLockers(t)

	unlock := awaitLock(t, lockers[0])
	for i, p := range lockers {
		if _, ok := p.TryLockBindings(t.Context()); ok {
			t.Errorf("connection %d has got a lock that is taken", i)
		}
	}
	unlock()

	awaitLock(t, lockers[1])()
}

func TestTheLockOfAProcessThatHangsExpires(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	lockers := twoLockers(t)

	awaitLock(t, lockers[0])
	awaitLock(t, lockers[1])()
}
