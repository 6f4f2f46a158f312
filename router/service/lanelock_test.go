package service_test

import (
	"strconv"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// depositUnlocked reads a row and saves it.
func depositUnlocked(msg *message.Message) error {
	tx := txn.From(msg.Context()) // the same for all drivers
	var balance int
	if err := tx.QueryRow(msg.Context(), "SELECT balance FROM accounts").Scan(&balance); err != nil {
		return err
	}
	_, err := tx.Exec(msg.Context(), "UPDATE accounts SET balance = "+strconv.Itoa(balance+1))

	return err
}

// Each instance has its own GoChannel, so both get messages of the lane, as they do during a redrive.
func TestTwoInstancesNeverRunOneLaneAtOnce(t *testing.T) {
	t.Parallel()
	for name, open := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			depositInTwoInstances(t, open(t))
		})
	}
}

func depositInTwoInstances(t *testing.T, db inbox.Database) {
	const each = 40
	testkit.Exec(t, db.Pool, "CREATE TABLE accounts (balance integer)")
	testkit.Exec(t, db.Pool, "INSERT INTO accounts VALUES (0)")

	instances := make(map[string]*application)
	for _, name := range []string{"a", "b"} {
		a := newApplication(t, db, service.Config{Lane: func(*message.Message) string { return "account" }})
		a.router.AddConsumerHandler("deposit", "deposits", a.pubSub, depositUnlocked)
		start(t, a.App)
		instances[name] = a
	}

	var sending sync.WaitGroup
	for name, a := range instances {
		sending.Go(func() {
			for i := range each {
				a.send("deposits", name+strconv.Itoa(i))
			}
		})
	}
	sending.Wait()
	until(t, "all deposits are claimed", func() bool { return count(t, db.Pool, "processed_messages") == 2*each })

	if balance := testkit.Count(t, db.Pool, "SELECT balance FROM accounts"); balance != 2*each {
		t.Errorf("the balance is %d, want %d", balance, 2*each)
	}
}
