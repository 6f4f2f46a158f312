// Package choice chooses dead letters by ids, filters and searches, and checks how long a purge keeps its rows.
package choice

import (
	"reflect"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// FilterFlags is the flags that choose dead letters.
type FilterFlags struct {
	dlq.Filter
	textFlags // see narrow

	Refs                      []usage.Ref // instead of IDs, see Choose
	Sends                     bool        // the command is a redrive
	reason                    string
	states, verdicts, headers []string
	Given                     func(flag string) bool
}

// Register adds the flags. If limit is negative, it leaves out those that the database cannot count.
func (f *FilterFlags) Register(c *cobra.Command, limit int) {
	fs := c.Flags()
	f.Given = fs.Changed
	fs.StringVar(&f.Queue, "queue", "", "letters that died in this `queue`")
	fs.StringVar(&f.Consumer, "consumer", "", "letters of this `consumer`")
	fs.StringVar(&f.Kind, "kind", "", "letters of this `kind`, see sekali dlq kinds")
	fs.StringVar(&f.reason, "reason", "", "letters with this `reason`: "+usage.Join(reasons))
	fs.StringVar(&f.Error, "error", "", "letters whose error contains this `text`")
	fs.StringVar(&f.Key, "key", "", "letters with this `key`, as in the message or as sekali prints it")
	fs.StringVar(&f.Run, "run", "", "letters that this `run` sent last")
	fs.StringSliceVar(&f.states, "state", nil, "letters in this `state`: "+usage.Join(dlq.States())+", or all")
	fs.Var((*usage.Duration)(&f.MinAge), "min-age", "letters that died at least this long ago, as in 2d or 12h")
	fs.Var((*usage.Duration)(&f.MaxAge), "max-age", "letters that died at most this long ago")
	if limit < 0 {
		return
	}
	fs.StringSliceVar(&f.verdicts, "verdict", nil, "letters with this `verdict`: "+usage.Join(dlq.Verdicts()))
	fs.StringArrayVar(&f.headers, "header", nil, "letters with this header, as `name=value`")
	fs.IntVar(&f.Limit, "limit", limit, "at most this number; 0 means no limit")
}

// RegisterForChange adds the flags of a command that can change letters in these states.
func (f *FilterFlags) RegisterForChange(c *cobra.Command, states ...dlq.State) {
	f.Register(c, 0)
	c.Flag("state").Usage = "letters in this `state`: " + usage.Join(states)
	c.Flags().BoolVar(&f.All, "all", false, "choose all letters, instead of giving IDs or a filter")
	f.RegisterText(c)
}

// RequireChoice refuses a change that chooses nothing. xargs calls a command so if its list of IDs is empty.
func (f *FilterFlags) RequireChoice() error {
	if f.All && len(f.Refs) > 0 {
		return exit.Usagef("--all and IDs: give one of them")
	}
	if !f.All && !f.Chooses() {
		return exit.Usagef("no letters are chosen: give their IDs, a filter such as --queue, or --all")
	}

	return nil
}

var reasons = []dlq.Reason{dlq.Failed, dlq.Poisoned, dlq.Rejected, dlq.Expired, dlq.MaxLen, dlq.DeliveryLimit, dlq.Unexplained}

// Open are the states of letters that need an operator.
var Open = []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}

// Read completes the filter from flags and ids. The states are used if --state is not given.
func (f *FilterFlags) Read(ids []string, states ...dlq.State) (err error) {
	if f.Limit < 0 || f.MinAge < 0 || f.MaxAge < 0 {
		return exit.Usagef("--limit, --min-age and --max-age must not be negative")
	}
	if f.MaxAge == 0 && f.Given("max-age") {
		return exit.Usagef("--max-age is 0: give a longer time, or leave the flag out")
	}
	if f.Refs, err = usage.ParseRefs("letter", advice.DLQList, ids...); err != nil {
		return err
	}
	if f.reason != "" {
		if f.Reason, err = usage.OneOf("--reason", f.reason, reasons); err != nil {
			return err
		}
	}
	f.States = states
	if len(f.states) == 1 && strings.EqualFold(input.Clean(f.states[0]), "all") {
		f.States = dlq.States()
	} else if len(f.states) > 0 {
		if f.States, err = allOf("--state", f.states, dlq.States()); err != nil {
			return err
		}
	}
	if f.Verdicts, err = allOf("--verdict", f.verdicts, dlq.Verdicts()); err != nil {
		return err
	}
	f.Headers, err = usage.HeaderPairs("--header", f.headers)
	return err
}

// Chooses reports whether there is any condition but the limit.
func (f *FilterFlags) Chooses() bool {
	return len(f.Refs)+len(f.IDs)+len(f.States)+len(f.Verdicts)+len(f.Headers) > 0 || f.MinAge+f.MaxAge > time.Duration(0) ||
		f.Queue+f.Consumer+f.Kind+f.reason+f.text+f.Error+f.Key+f.Run != ""
}

func allOf[S ~string](flag string, texts []string, all []S) (chosen []S, err error) {
	for _, text := range texts {
		s, err := usage.OneOf(flag, text, all)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, s)
	}
	return chosen, nil
}

// ChoosesOnlyOpen reports whether a filter has no condition but the default states.
func ChoosesOnlyOpen(f dlq.Filter) bool {
	f.Limit = 0
	return reflect.DeepEqual(f, dlq.Filter{States: Open})
}
