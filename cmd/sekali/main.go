// Sekali is the CLI for operators of services that use package [github.com/sekali-mq/sekali/router/service] or the
// packages below it. It shows what fails and why, redrives dead letters without processing anything twice, pauses
// consumers, resolves uncertain calls, migrates the tables, recovers from a restore, and serves the web console.
//
// It needs only the URLs of the databases and of the broker, and never prints their passwords:
//
//	export SEKALI_INBOX='stock=postgres://user:password@db/shop'
//	export SEKALI_AMQP_URL='amqp://user:password@rabbit/'
//	sekali status
//	sekali dlq redrive --queue orders.stock --dry-run
//
// It exits with one of these statuses:
//
//	0   done
//	1   failed
//	2   wrong use: nothing was done
//	3   done as far as possible, but an operator must look at the rest
//
// The [guide] shows how a configuration file names several systems. The [runbook] says what to do in an incident, and
// the [reference] lists all commands.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/cli.md
// [runbook]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/runbook.md
// [reference]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/cli.md
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	os.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Environ()))
}

// run is main with its surroundings as arguments. It returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer, environ []string) int {
	a := newApp(stdin, stdout, stderr, environ)
	a.defaultConfig = defaultConfig()

	return a.run(ctx, args)
}
