package procedure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// The names of the steps, as the CLI prints them.
const (
	stepCheck     = "check"
	stepHold      = "hold"
	stepDrain     = "drain"
	stepCounters  = "counters"
	stepStart     = "start"
	stepDecision  = "decision"
	stepMoves     = "moves"
	stepReplay    = "replay"
	stepRetries   = "retries"
	stepCompare   = "compare"
	stepResume    = "resume"
	stepCatchUp   = "catch-up"
	stepCalls     = "calls"
	stepConflicts = "conflicts"
	stepGaps      = "gaps"
	stepCopies    = "copies"
	stepLost      = "lost"
	stepUnread    = "unread"
	stepOvertaken = "overtaken"
	stepVerify    = "verify"
)

// stepPublishers is the part of the step check that asks which publishers of a topic a consumer reads.
const stepPublishers = "publishers"

// skippable are the steps that --skip takes.
var skippable = []string{
	stepHold, stepDrain, stepStart, stepDecision, stepMoves, stepReplay, stepRetries, stepCompare, stepCatchUp,
	stepCalls, stepLost, stepUnread, stepOvertaken, stepPublishers,
}

// waits reports whether --skip ends a wait of a skippable step. For the other steps, it accepts their problems.
func waits(name string) bool {
	return !slices.Contains([]string{stepMoves, stepLost, stepUnread, stepOvertaken, stepPublishers}, name)
}

// Line is one line of a recovery's progress.
type Line struct {
	Name string      `json:"step"`
	Kind Kind        `json:"kind"`
	Text advice.Text `json:"text"`
}

// Kind says what the text of a Line is.
type Kind string

// The kinds.
const (
	Result  Kind = "result"
	Waiting Kind = "waiting"
	Warning Kind = "warning"
	// Problem needs an operator. It does not stop the recovery, but makes it end with ErrUnfinished.
	Problem Kind = "problem"
)

// output is the operator's terminal. It counts problems as they are printed, so no recovery that has printed one succeeds.
type output struct {
	report   func(Line) // may be nil
	problems int
	lastStep string
	// waitSkipped says that --skip has ended a wait of the last step.
	waitSkipped bool
}

// begin starts the next step.
func (o *output) begin(name string, in incident) step {
	o.lastStep = name
	o.waitSkipped = false

	// The step compare also waits for the consumers to catch up.
	skipsWaits := in.config.skips(name) || name == stepCompare && in.config.skips(stepCatchUp)

	return step{
		name: name, out: o, command: in.command,
		skipsWaits: skipsWaits, waitLimit: in.config.waitLimit(), cannotWait: name == stepDecision && in.config.Unattended,
	}
}

// step lets the running step print and wait under its name.
type step struct {
	name       string
	out        *output
	skipsWaits bool
	waitLimit  time.Duration
	cannotWait bool // only an operator could end the wait, and there is none
	command    func(flags ...string) advice.Command
}

func (s step) print(kind Kind, text advice.Text) {
	if kind == Problem {
		s.out.problems++
	}
	if s.out.report != nil {
		s.out.report(Line{Name: s.name, Kind: kind, Text: text})
	}
}

func (s step) printf(kind Kind, format string, args ...any) {
	s.print(kind, advice.Textf(format, args...))
}

// reachedf prints the state that the step has waited for, unless --skip has ended one of its waits.
func (s step) reachedf(format string, args ...any) {
	if !s.out.waitSkipped {
		s.printf(Result, format, args...)
	}
}

// report prints the lines of a decision, and returns the rest of its findings, which are for the summary.
func (s step) report(found findings) findings {
	for _, line := range found.lines {
		s.print(line.Kind, line.Text)
	}
	found.lines = nil

	return found
}

const (
	// The pause between polls doubles from pollFirst to pollEvery. A slow poll lengthens it, up to pollSlowest.
	pollFirst   = 5 * time.Millisecond
	pollEvery   = 200 * time.Millisecond
	pollSlowest = 10 * time.Second

	// A wait is silent until sayFirst, by when a new process has sent a heartbeat. Then it prints every sayEvery.
	sayFirst = 3 * time.Second
	sayEvery = 10 * time.Second
)

// await calls poll until that returns nil instead of a text that says what is pending. An error of poll or of the
// context ends the wait, and is returned.
//
// If the operator has skipped the step, await polls once, warns with risk if something is pending, and returns nil.
// After the time of --wait, or at once if it cannot wait, it prints the pending text as a problem, and returns
// ErrUnfinished.
func (s step) await(ctx context.Context, risk string, poll func(context.Context) (pending advice.Text, err error)) error {
	sayAt := time.Now().Add(sayFirst)
	if s.name == stepStart || s.name == stepDecision { // they wait for the operator, who must be told at once
		sayAt = time.Time{}
	}
	deadline := time.Now().Add(s.waitLimit)

	for pause := pollFirst; ; pause = min(2*pause, pollEvery) {
		began := time.Now()
		pending, err := poll(ctx)

		switch {
		case err != nil || pending == nil:
			return err
		case s.skipsWaits:
			s.out.waitSkipped = true
			s.printf(Warning, "Skipped, so %s. %s", risk, pending)
			return nil
		case s.cannotWait || began.After(deadline):
			s.print(Problem, pending)
			s.printf(Warning, "If you go on without that, %s: %s", risk, s.command("--skip", s.name))
			if s.cannotWait {
				return fmt.Errorf("%w: decide as shown above, and run it again", ErrUnfinished)
			}
			return fmt.Errorf("%w: the wait has timed out", ErrUnfinished)
		case time.Now().After(sayAt):
			s.print(Waiting, pending)
			sayAt = time.Now().Add(sayEvery)
		}

		if err := backoff.Sleep(ctx, min(pause+2*time.Since(began), pollSlowest)); err != nil {
			return err
		}
	}
}
