package transactions

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// expect waits for the one warning of each handler.
func (in *instance) expect(words ...string) {
	in.t.Helper()
	for _, r := range rightInOneLoop {
		line := in.log.Line(in.t, warning, "consumer="+queue+" ", "handler="+r.name+" ")
		testkit.Says(in.t, line, "level=WARN", `read="SELECT `, `write="`, r.name+"_2", "Serializable in ")
		testkit.Says(in.t, line, words...)
	}
	if n := in.log.Count("consumer=" + queue + " handler="); n != len(rightInOneLoop) {
		in.t.Errorf("%d warnings for %d handlers:\n%s", n, len(rightInOneLoop), in.log)
	}
}

// oneByOne sends orders that never overlap, and then calls also with each.
func (w *world) oneByOne(also func(r repository, o order)) {
	for _, r := range rightInOneLoop {
		o := w.create(r, 2, 5)
		w.publish(queue, r, o)
		w.settle()

		o.Row++
		also(r, o)
		w.settle()
	}
}

func TestNothingDeclaredWarnsAtTheFirstMessage(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		in := w.open(0, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		w.oneByOne(func(r repository, o order) {
			in.log.Line(t, warning, "handler="+r.name+" ")
			w.publish(queue, r, o)
		})
		in.expect("a concurrent message", "Concurrency: 1 in service.Config")

		testkit.Until(t, "the notices for operators", func() bool {
			report, err := history.Read(t.Context(), inboxlink.Of(in.Inbox()).History, history.Hour)
			testkit.Must(t, err)
			return len(report.Instances) == 1 && len(report.Instances[0].Notices) == len(rightInOneLoop)
		})
	}, libPQ, pgxAdapter, pgxNative, mariaDB)
}

func TestOneLoopWarnsBesideASecondQueue(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(_ *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).handle("returns", rightInOneLoop...).start()
		w.oneByOne(func(r repository, o order) { w.publish("returns", r, o) })
		in.expect(`consumer \"returns\" can write`)
	}, libPQ, mariaDB)
}

func TestOneLoopWarnsBesideAnEndpoint(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).serve(rightInOneLoop...).start()
		w.oneByOne(in.post)
		in.expect(`consumer \"shop.http\" can write`)

		for _, r := range rightInOneLoop {
			in.log.Line(t, warning, "a concurrent request", `handler="POST /`+r.name+`"`)
		}
	}, libPQ, pgxNative, mariaDB)
}

func TestOneLoopWarnsBesideAJob(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		w.oneByOne(func(r repository, o order) {
			testkit.Must(t, in.InTx(t.Context(), func(ctx context.Context) error { return r.apply(ctx, in, o) }))
		})
		in.expect("code outside of handlers can write")
	}, libPQ)
}

func TestOneLoopWarnsBesideAPlainRoute(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		w.oneByOne(func(r repository, o order) {
			testkit.Must(t, r.apply(service.AllowPool(t.Context()), in, o))
			w.publish(queue, r, o)
		})
		in.expect("code outside of handlers can write")
	}, libPQ, pgxNative)
}

func TestOneLoopWarnsBesideASecondInstance(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(_ *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		w.open(1, sql.LevelDefault).serve(rightInOneLoop...).start() // it takes no messages, but has the same code
		w.oneByOne(func(repository, order) {})
		in.expect("a second instance")
	}, libPQ, mariaDB)
}

func TestAJobWarnsBesideOtherWriters(t *testing.T) {
	testkit.FullOnly(t)
	r := rightInOneLoop[0]
	for writer, begin := range map[string]func(*world, *instance, order){
		"a second instance": func(w *world, _ *instance, _ order) { w.open(1, sql.LevelDefault).serve(r).start() },
		"code outside of handlers": func(_ *world, in *instance, o order) {
			testkit.Must(in.t, r.apply(service.AllowPool(in.t.Context()), in, o))
		},
	} {
		t.Run(writer, func(t *testing.T) {
			each(t, func(t *testing.T, w *world) {
				in, o := w.open(1, sql.LevelDefault).handle(queue, r).start(), w.create(r, 2, 5)
				testkit.Must(t, in.InTx(t.Context(), func(ctx context.Context) error { return r.apply(ctx, in, o) }))
				begin(w, in, o)
				in.log.Line(t, warning, "InTx reads", writer)
			}, libPQ)
		})
	}
}

// steps returns a repository that sends statements, each with the row for its arguments.
func steps(name string, queries ...string) repository {
	return repository{name: name, keyed: true, stocked: true, apply: func(ctx context.Context, in *instance, o order) (err error) {
		for _, query := range queries {
			if query = fmt.Sprintf(query, o.Table); err == nil && strings.HasPrefix(query, "SELECT") {
				_, err = in.number(ctx, query, o.Row)
			} else if err == nil {
				err = in.exec(ctx, query, o.Row)
			}
		}
		return err
	}}
}

func TestSafeRepositoriesGetNoWarning(t *testing.T) {
	testkit.FullOnly(t)
	safe := []repository{
		steps("atomic", takeOne),
		steps("atomic_then_read", takeOne, selectRow),
		steps("locked", selectRow+" FOR UPDATE", "UPDATE %s SET n = 4 WHERE k = ?"),
		steps("catalogue", "SELECT price AS of_%s FROM prices WHERE k = ?", takeOne),
		steps("version", selectRow, "UPDATE %s SET n = 4 WHERE k = ? AND n = 5"),
	}

	each(t, func(t *testing.T, w *world) {
		testkit.Exec(t, w.admin, "CREATE TABLE prices (k INT, price INT)")
		in := w.open(0, sql.LevelDefault).handle(queue, safe...).serve(safe...).start()
		for _, r := range safe {
			o := w.create(r, 1, 5)
			w.publish(queue, r, o)
			w.settle() // a raised consumer would warn of a real conflict
			in.post(r, o)
			w.settle()
		}
		raised := 0
		if w.store == mariaDB {
			raised = 2 // the locking read raises the queue's consumer and the endpoint
		}
		if n := in.log.Count("plain reads now lock"); n != raised {
			t.Errorf("%d warnings about the raised level, want %d", n, raised)
		}
		if in.log.Count("level=WARN") != 1+raised || in.log.Count("neither Concurrency nor Isolation") != 1 {
			t.Errorf("log:\n%s", in.log)
		}
	}, libPQ, pgxNative, mariaDB)
}

func TestADeclaredLevelEndsTheWarning(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		in := w.open(0, sql.LevelReadCommitted).handle(queue, writeBack).start()
		w.publish(queue, writeBack, w.create(writeBack, 1, 5))
		if w.settle(); in.log.Count(warning) > 0 {
			t.Errorf("log:\n%s", in.log)
		}
	}, libPQ, pgxNative, mariaDB)
}

func TestRepeatableReadKeepsTheWarningOnInnoDB(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		in := w.open(0, sql.LevelRepeatableRead).handle(queue, writeBack).start()
		w.publish(queue, writeBack, w.create(writeBack, 1, 5))

		line := in.log.Line(t, warning)
		testkit.Says(t, line, "LevelSerializable in mysqlinbox.Config", "REPEATABLE READ does not prevent")
		if strings.Contains(line, "ReadCommitted") {
			t.Errorf("it advises a level that the repository's BeginTx could not get: %s", line)
		}
	}, mariaDB)
}

// A developer sees the warning without a broker, although handlers then run one at a time.
func TestTheWarningFollowsTheSettingsOfProductionInProcess(t *testing.T) {
	testkit.FullOnly(t)
	for name, c := range map[string]struct {
		options service.Options
		warns   bool
	}{
		"nothing declared": {service.Options{}, true},
		"one loop":         {service.Options{Concurrency: 1}, false},
		"ordered":          {service.Options{Order: &ordering.Config{}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, libPQ)
			w.broker = service.InProcess
			in, o := w.open(0, sql.LevelDefault), w.create(writeBack, 1, 5)

			topic := service.Topic[order]{Name: queue, Group: func(order) string { return "apples" }}
			service.Handle(in.App, topic, func(ctx context.Context, o order) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, "INSERT INTO "+o.Table+" SELECT max(k) + 1, 0 FROM "+o.Table)
				return err
			}, c.options)
			in.start()

			w.sent.Add(1)
			testkit.Must(t, in.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, in.App, o) }))
			if w.settle(); in.log.Count(warning) > 0 != c.warns {
				t.Errorf("want a warning: %t, log:\n%s", c.warns, in.log)
			}
		})
	}
}
