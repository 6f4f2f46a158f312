// Package cli is the command line of cmd/sekali. It builds the tree of commands and runs one of them.
//
// Each group of commands is a package below this one, such as status, dlq or inbox, and no group imports another. The
// groups only read flags, ask and print: the rules are in the other packages of internal/ops, which the web console uses too.
//
// What groups share is in these packages, each of which imports only from earlier lines:
//
//	config, report, source           the configuration file, tables and text, DSNs and secrets
//	exit                             exit statuses
//	usage                            operands and flag values
//	invocation                       streams, global flags and consent
//	brokers                          the named broker
//	databases                        the named databases
//	systems                          both, as the rules need them
//	views                            output that several groups print
//	choice, schemas, collecting      steps that several groups take
//	redriving                        redrives, which use those steps
package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
)

// Main runs the command that the arguments of the process name, and returns its exit status. The release is the version
// that the linker has set, or empty.
func Main(release string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once

	a := newApp(os.Stdin, os.Stdout, os.Stderr, os.Environ())
	a.DefaultConfig = invocation.DefaultConfig()
	a.release = release

	return a.run(ctx, os.Args[1:])
}
