// Package usage reads the operands, ids and flag values of commands, and explains wrong use.
package usage

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// RawUsage is the help of --raw.
const RawUsage = "take the file byte by byte: do not check JSON, nor convert anything"

// Page is how many messages are read or changed at once.
const Page = 100

// TopicFlag adds --topic to a command.
func TopicFlag(c *cobra.Command, topic *string) {
	c.Flags().StringVar(topic, "topic", "", "only messages to this `topic`")
}

// Duration is the value of a flag. It also has days and weeks, which time.ParseDuration does not know.
type Duration time.Duration

// Set implements pflag.Value.
func (d *Duration) Set(text string) error {
	parsed, err := input.ParseDuration(text)
	if err != nil {
		return err
	}
	*d = Duration(parsed)
	return nil
}

// String implements pflag.Value.
func (d *Duration) String() string {
	if *d == 0 {
		return ""
	}
	return report.Duration(time.Duration(*d))
}

// Type implements pflag.Value.
func (*Duration) Type() string { return "time" }
