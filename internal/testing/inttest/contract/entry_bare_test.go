package contract

import (
	"context"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// barePaths leave out every optional setting. "make test-full" runs all their scenarios.
var barePaths = []path{pathNamed("bare"), pathNamed("mill-bare")}

// bareConfig is all that a service needs. Its hooks set nothing: they let the test watch and hold messages.
func (p *program) bareConfig() service.Config {
	c := service.Config{Name: p.Service, Migrate: true, Hooks: p.hooks(), Outbox: p.outboxConfig()}
	if p.Wiring == withPoisonQueue { // as the README's router has it
		c.Keep = 30 * service.Day
	}

	return c
}

// withoutLocks gives an entry point a repository that reads an account and saves it, in every scenario.
func withoutLocks(enter entry) entry {
	return func(ctx context.Context, p *program) (application, error) {
		p.Locks = false
		return enter(ctx, p)
	}
}

func TestAServiceWithoutSettingsLogsNoWarning(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	for _, p := range slices.Concat(barePaths, []path{readmePath}) {
		t.Run(p.name, func(t *testing.T) {
			testkit.Heavy(t)
			b := newBank(t, p, scenario{})
			old := b.start()
			b.submit(b.traffic(20, "ab")...)
			b.start()
			b.submit(b.traffic(20, "ab")...)
			old.stop(func() {})
			b.finish(anyOrder)

			for _, in := range b.instances {
				if in.Log.Count(" INFO ") == 0 || in.Log.Count(" WARN ")+in.Log.Count(" ERROR ") > 0 {
					t.Errorf("want a log without warnings:\n%s", in.Log.String())
				}
			}
		})
	}
}
