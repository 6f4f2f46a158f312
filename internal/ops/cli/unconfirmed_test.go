package cli

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAChangeWithoutAnAnswerMayHaveBeenMade(t *testing.T) {
	t.Parallel()
	for _, p := range places[1:] {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, p)
			s.register("stock")
			s.process("stock", "done")
			s.collects("stock", "order-1")
			s.collects("stock", "order-2")
			s.storeWaiting("4711")
			s.setTimer("second", message.NewMessage("second", nil))
			s.storeWaiting("4712") // for retry-now
			s.exec("DELETE FROM sekali_outbox_later WHERE name = 'pay-4712'")

			proxy := newCommitCutter(t, s.dsn)
			cutOff := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + proxy.dsn, "SEKALI_WHO=ada"}}
			broker := testkit.NewVirtualHost(t)
			_, err := testkit.Channel(t, broker).QueueDeclare("stock", true, false, false, false, nil)
			testkit.Must(t, err)

			// made names the one row that shows the change. It is empty if the first transaction only prepares the change.
			for _, change := range []struct{ line, next, made string }{
				{"timers cancel 1", "sekali timers list", "sekali_outbox_later"},
				{"outbox move orders.expired late", "sekali timers list", "sekali_outbox_later WHERE topic = 'late'"},
				{"retries run 1", "sekali retries list", "sekali_actions WHERE action = 'retry run'"},
				{"dlq redrive 2 --accept-unknown --amqp " + broker, "sekali dlq runs", ""},
				{"dlq park 1", "sekali dlq list", "sekali_dead_letters WHERE state = 'parked'"},
				{"dlq edit 2 --set-header a=b", "sekali dlq show", "sekali_letter_originals"},
				{"erase order-2", "the same command again", "sekali_dead_letters"},
				{"inbox forget stock done", "sekali actions", "sekali_actions WHERE message_key = 'done'"},
				{"inbox retry-now billing", "sekali retries list", ""},
				{"inbox mode stock observe", "sekali actions", "sekali_actions WHERE action = 'mode'"},
				{"inbox purge stock --keep 30d", "the same command again", ""},
				{"environment staging", "sekali environment", ""},
				{"migrate --apply", "the same command again", ""},
				{"pause stock", "sekali actions", "sekali_actions WHERE action = 'pause'"},
				{"inbox accept-queue stock v2", "sekali actions", ""},
				{"inbox rename stock store --stopped", "sekali actions", ""},
			} {
				proxy.arm(cut{commit: 1})
				cutOff.call(strings.Fields(change.line+" --why x --yes")...).
					wants(exitFailed, "may have been made", change.next).lacks("right port", "nothing was")
				if change.made != "" {
					s.wantRows(change.made, 1)
				}
			}

			v, link := cutOff.console()
			v.open(strings.TrimPrefix(link, v.base))
			for _, form := range []string{"timer-cancel id=2", "set id=1&do=discard", v.form("./", "Resume", "why=x")} {
				proxy.arm(cut{commit: 1})
				v.sees(form+"&why=x", http.StatusOK, resultNotice) // the console finds the action's claim
			}
			s.wantRows("sekali_outbox_later", 0)
			s.wantRows("sekali_dead_letters WHERE state = 'discarded'", 1)
			if s.paused("stock") {
				t.Error("the consumer was not resumed")
			}
		})
	}
}
