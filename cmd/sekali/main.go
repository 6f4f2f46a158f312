// Sekali is the operators' command. It looks at claims and dead letters, sends dead letters back
// without processing anything twice, pauses consumers, and creates the tables of the inbox. It
// needs only the URLs of the databases and of the broker. Services keep running while it works.
//
//	export SEKALI_INBOX='stock=postgres://user:password@db/shop'
//	export SEKALI_AMQP_URL='amqp://user:password@rabbit/'
//	sekali dlq kinds
//	sekali dlq redrive --queue orders.stock --dry-run
//
// A configuration file can name several systems, see docs/operations/cli.md.
//
// Exit codes: 0 done, 1 failed, 2 wrong use, 3 done as far as possible, but an operator must look
// at the rest.
//
// It never prints passwords or URLs that contain them.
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
