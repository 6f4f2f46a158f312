package procedure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// DefaultWait is the default of RecoverConfig.Wait.
const DefaultWait = 10 * time.Minute

// The steps of a recovery, in their order. After the loss of a broker, it has only check, start, replay and verify.
const (
	stepCheck     = "check"
	stepHold      = "hold"
	stepDrain     = "drain"
	stepCounters  = "counters"
	stepStart     = "start"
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

// skippable are the steps that wait, and those that ask.
var skippable = []string{
	stepHold, stepDrain, stepStart, stepMoves, stepReplay, stepRetries, stepCompare, stepCatchUp, stepCalls,
	stepLost, stepUnread, stepOvertaken,
}

func waits(step string) bool {
	return !slices.Contains([]string{stepMoves, stepLost, stepUnread, stepOvertaken}, step)
}

// ErrUnfinished is in the error of a recovery that needs an operator: a wait has timed out, or problems are left.
var ErrUnfinished = errors.New("the recovery needs an operator")

// Config says what has happened, and how to recover.
type Config struct {
	reconcile.Declared

	// Restored names the databases that were restored from backups. It is empty with LostBroker.
	Restored []string
	// LostBroker says that the databases are intact, and that the broker has lost messages.
	LostBroker bool
	// At is when the lost database stopped, or later. It tells one restore from the next, see Recover.
	At time.Time
	// Abandon only lets the restored databases work again.
	Abandon bool
	// Note is required, except for a dry run.
	Note inbox.Note
	// DryRun checks and counts, and changes nothing.
	DryRun bool
	// Force is that of ReplayConfig. It also accepts that messages have expired or were not kept.
	Force bool
	// Wait limits each wait. Defaults to DefaultRecoverWait.
	Wait time.Duration
	// Window replays the messages that were sent within this time together. Defaults to 0: only the messages that a
	// relay published in one batch are replayed together.
	Window time.Duration
	// StableReferences names the restored consumers for which the operator declares calls.Config.StableReference.
	StableReferences []string
	// MatchContent names the topics in which equal content means the same event. A withheld event is discarded if its
	// consumers have a lost event with its content.
	MatchContent []string
	// Skip names the steps that neither wait nor ask.
	Skip []string
	// Confirm is asked before the first change, and its error ends the recovery. It may be nil.
	Confirm func(question string) error
	// Release is asked before ordered groups give up their missing numbers. If it is nil, they keep waiting.
	Release func(question string) bool
	// Start is called when the services that need a replay may start. It may be nil.
	Start func(context.Context) error
	// Report gets the result of each step, and what a step waits for. It may be nil.
	Report func(Line)
}

// Line is one line of a recovery's progress.
type Line struct {
	Name string      `json:"step"`
	Kind Kind        `json:"kind"`
	Text advice.Text `json:"text"`
}

// Kind says what the text of a RecoverStep is.
type Kind string

// The kinds.
const (
	Result  Kind = "result"
	Waiting Kind = "waiting"
	Warning Kind = "warning"
	// Left needs an operator.
	Left Kind = "problem"
)

// recoverer is one call of Recover.
type recoverer struct {
	*system.System
	Config

	step     string
	sites    []*restored
	readers  []groups.Reader // of the restored producers, in other databases
	planned  replay.Replayed // after the loss of a broker
	missing  bool            // messages are, after the recovery
	failures failures
	// drained has the consumers that have handled all lost events. arrived says that they have the repeated ones, too.
	drained drainedQueues
	arrived bool

	// These are for the summary.
	problems  int
	unseen    []string
	first     string     // what an operator must do before lost events can be judged, or empty
	accepting [][]string // flags with their values
	// stoppedConsumers have queues in which events of lost requests may wait.
	stoppedConsumers []string
	// lostRequests says that a warning has listed events of lost requests.
	lostRequests bool
}

// Recover takes restored databases, or a broker that has lost its messages, back to ordinary operation. Its state is in
// the restored databases: to resume it, call it again.
//
// A restore is known by its time. If At is later than that of the latest recorded restore, it is a new one; otherwise that
// one is continued. Without At, a database that has none gets one, and a recovery of the last hour is continued. An older
// record may have come back with the backup, so then At is required.
func Recover(ctx context.Context, s *system.System, c Config) error {
	if err := c.Check(); err != nil {
		return err
	}

	r := &recoverer{System: new(*s), Config: c, drained: make(drainedQueues)}
	var err error
	if r.sites, err = r.unheldSites(ctx); err != nil {
		return fmt.Errorf("%s: %w", stepCheck, err)
	}

	for _, step := range r.steps() {
		r.step = step.name
		if err := step.run(ctx); err != nil {
			return r.stopped(ctx, err)
		}
	}
	if r.problems > 0 {
		return fmt.Errorf("%w: see the %s above", ErrUnfinished, advice.Plural(r.problems, "problem"))
	}

	return nil
}

type step struct {
	name string
	run  func(context.Context) error
}

func (r *recoverer) steps() []step {
	switch unheld := len(r.sites) > 0; {
	case unheld && r.DryRun:
		return []step{{stepCheck, r.checkUnheld}}
	case unheld:
		return []step{
			{stepCheck, r.checkUnheld}, {stepReplay, r.rereadUnheld}, {stepOvertaken, r.listOvertaken},
			{stepVerify, r.verifyUnheld},
		}
	case r.Abandon:
		return []step{{stepResume, r.abandon}}
	case r.LostBroker && r.DryRun:
		return []step{{stepCheck, r.checkIntact}}
	case r.LostBroker:
		return []step{
			{stepCheck, r.checkIntact}, {stepStart, r.awaitQueues}, {stepReplay, r.refill}, {stepCopies, r.copies}, {stepVerify, r.verify},
		}
	case r.DryRun:
		return []step{{stepCheck, r.check}}
	}

	return []step{
		{stepCheck, r.check}, {stepHold, r.hold}, {stepDrain, r.drain}, {stepCounters, r.advance}, {stepStart, r.start},
		{stepMoves, r.moves}, {stepReplay, r.replay}, {stepRetries, r.awaitRetries},
		{stepCompare, r.compareReplayed}, {stepResume, r.resume},
		{stepCatchUp, r.catchUp}, {stepCalls, r.searchAgain}, {stepCompare, r.compareRest}, {stepConflicts, r.conflicts},
		{stepGaps, r.gaps}, {stepCopies, r.copies}, {stepLost, r.listLost}, {stepUnread, r.unread},
		{stepOvertaken, r.listOvertaken}, {stepVerify, r.verify},
	}
}

// Check refuses a config that cannot be right in any system.
func (c Config) Check() error {
	for _, name := range c.Skip {
		if !slices.Contains(skippable, name) {
			return fmt.Errorf("step %q cannot be skipped: skip one of %s", name, strings.Join(skippable, ", "))
		}
	}

	switch {
	case c.LostBroker && len(c.Restored) > 0:
		return errors.New("one thing at a time: recover the restored databases first, and then the lost broker")
	case !c.LostBroker && len(c.Restored) == 0:
		return errors.New("name the restored databases, or say that the broker was lost")
	case c.LostBroker && (c.Abandon || !c.At.IsZero() || !c.BackupAt.IsZero() || len(c.KeyRuleChanges) > 0):
		return errors.New("a lost broker has no recorded restore, so there is no time to give, and nothing to abandon")
	case c.LostBroker && len(c.StableReferences)+len(c.MatchContent) > 0:
		return errors.New("no work is repeated after the loss of a broker, so there is no reference to declare, and no content to match")
	case c.Window < 0:
		return errors.New("the window must not be negative")
	case c.Wait < 0:
		return errors.New("the time to wait must not be negative")
	case !c.DryRun && (strings.TrimSpace(c.Note.Who) == "" || strings.TrimSpace(c.Note.Why) == ""):
		return dlq.ErrNoNote
	}

	return nil
}

// stopped adds the step to an error, and how to go on if services are held.
func (r *recoverer) stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		err = fmt.Errorf("interrupted: %w", context.Cause(ctx))
	}
	held := r.unfinished()
	if len(held) == 0 {
		return fmt.Errorf("%s: %w", r.step, err)
	}

	end := "."
	if advice.Of(err).EndsSentence() {
		end = ""
	}

	return advice.Errorf("%s: %w%s The services of %s stay held. To continue: %s or to give up: %s",
		r.step, err, end, namesOf(held), r.command(), advice.Recover.With(r.Restored...).Flags("--abandon").Why())
}

// command returns the one that continues this recovery, at any later time.
func (r *recoverer) command(flags ...string) advice.Command {
	if r.Force {
		flags = append(flags, "--force")
	}
	if r.LostBroker {
		return advice.Recover.Flags("--lost-broker").Flags(flags...).Why()
	}

	for _, step := range r.Skip {
		if !waits(step) || step == stepCompare {
			flags = append([]string{"--skip", step}, flags...)
		}
	}

	for _, topic := range r.MatchContent {
		flags = append(flags, "--match-content", shell.Word(topic))
	}
	if r.Window > 0 {
		flags = append(flags, "--window", r.Window.String())
	}

	return r.commandAt(r.firstLostAt(), append(flagsOf(r.Declared), flags...)...)
}

// firstLostAt is the time of the earliest restore.
func (r *recoverer) firstLostAt() time.Time {
	return slices.MinFunc(r.sites, func(a, b *restored) int { return a.restore.At.Compare(b.restore.At) }).restore.At
}

func (r *recoverer) commandAt(at time.Time, flags ...string) advice.Command {
	return advice.Recover.With(r.Restored...).Flags("--at", times.Stamp(at)).Flags(flags...).Why()
}

func (r *recoverer) reportf(kind Kind, format string, args ...any) {
	if kind == Left {
		r.problems++
	}
	if r.Report != nil {
		r.Report(Line{r.step, kind, advice.Textf(format, args...)})
	}
}

func (r *recoverer) confirm(question string) error {
	if r.Confirm == nil || r.DryRun {
		return nil
	}

	return r.Confirm(question)
}

const (
	// A wait looks so often, and less often if a look is costly.
	lookFirst              = 5 * time.Millisecond
	lookEvery, lookAtLeast = 200 * time.Millisecond, 10 * time.Second
	// A wait says what it waits for after sayFirst, when a new process has sent a heartbeat, and then every sayEvery.
	sayFirst, sayEvery = 3 * time.Second, 10 * time.Second
)

// await looks until nothing is pending. risk says what may happen if the step is skipped.
func (r *recoverer) await(
	ctx context.Context, risk string, look func(context.Context) (pending advice.Text, err error),
) error {
	next := time.Now().Add(sayFirst)
	if r.step == stepStart { // that is for the operator to do
		next = time.Time{}
	}

	for end, pause := time.Now().Add(cmp.Or(r.Wait, DefaultWait)), lookFirst; ; pause = min(2*pause, lookEvery) {
		began := time.Now()
		pending, err := look(ctx)

		switch {
		case err != nil || pending == nil:
			return err
		case slices.Contains(r.Skip, r.step), r.step == stepCompare && slices.Contains(r.Skip, stepCatchUp):
			r.reportf(Warning, "Skipped, so %s. %s", risk, pending)
			return nil
		case began.After(end):
			r.reportf(Left, "%s", pending)
			r.reportf(Warning, "If you go on without that, %s: %s", risk, r.command("--skip", r.step))
			return fmt.Errorf("%w: the wait has timed out", ErrUnfinished)
		case time.Now().After(next):
			r.reportf(Waiting, "%s", pending)
			next = time.Now().Add(sayEvery)
		}

		if err := backoff.Sleep(ctx, min(pause+2*time.Since(began), lookAtLeast)); err != nil {
			return err
		}
	}
}

// asUnfinished marks the refusal of a recovery's replay if that needs something of Declared.
func asUnfinished(r replay.Replayed, refusal error) error {
	if refusal != nil && r.NeedsDeclaration() {
		return fmt.Errorf("%w: %w", ErrUnfinished, refusal)
	}

	return refusal
}
