//go:build long

package activemq_test

import (
	"context"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOperatorsSeeAnUnreadableMessageUntilItIsTakenOut(t *testing.T) {
	s := newShop(t, "?dlq=none", service.Config{})
	service.Handle(s.App, service.Topic[[]byte]{Name: s.name}, func(context.Context, []byte) error { return nil }, service.Options{})
	s.start()
	stalls := func() (all []history.Stall) {
		r, err := history.Read(t.Context(), inboxlink.Of(s.Inbox()).History, history.Hour)
		testkit.Must(t, err)
		for _, in := range r.Instances {
			all = append(all, in.Stalls...)
		}
		return all
	}

	s.java.SendAll("queue://"+s.name, unreadable[:2])
	testkit.Until(t, "the messages are reported", func() bool { return len(stalls()) == 1 })
	if got := stalls()[0]; got.Part != history.Subscription || got.Consumer == "" || s.Ready() != nil {
		t.Errorf("got %+v, and Ready: %v", got, s.Ready())
	}

	s.java.Receive("queue://"+s.name, "", patience)
	testkit.Until(t, "one is left", func() bool {
		all := stalls()
		return len(all) == 1 && strings.Contains(all[0].Text, "(1)")
	})
	s.java.Receive("queue://"+s.name, "", patience)
	s.log.Line(t, "a stall has ended", "take them out")
}
