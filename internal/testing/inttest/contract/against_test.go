//go:build against

package contract

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// The program of the flag -against has no Watermill application, which would not compile against each release.

func onStock(string) func(*testing.T, site) *server { return nil }

func watermillOn(string) entry { return nil }

// startNATS is never called in the program, and its server takes a minute to compile.
func startNATS(*testing.T) *server { return nil }

func (settings) shortenTimers() {}

// The scenarios that need the functions of entry_recent_test.go are skipped.

func notYet(err error, _ time.Duration) error { return err }

func (*program) withGivingUp(o service.Options) service.Options { return o }

func (*program) withKeepSent(c service.Config) service.Config { return c }

func (*program) bindOverlapping(func(string) service.Topic[job], route, service.Options) {}
