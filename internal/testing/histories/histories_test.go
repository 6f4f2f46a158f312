package histories

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var (
	countFlag  = flag.Int("histories", 0, "number of histories on each database")
	seedFlag   = flag.Int("seed", -1, "run only this history, and log it")
	driverFlag = flag.String("driver", "", "run only on sqlite, pgx or mysql")
)

const (
	drawnSteps = 50
	// adviceRounds limits how often the operator goes through the open letters at the end.
	adviceRounds = 12
	// enoughForAllSteps is the number of histories from which each kind of step must have happened.
	enoughForAllSteps = 200
)

func TestFollowingAdviceAppliesEachEventOnce(t *testing.T) {
	drivers := testkit.Size([]string{"sqlite"}, []string{"sqlite", "pgx", "mysql"})
	if *driverFlag != "" {
		drivers = []string{*driverFlag}
	}

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			newDatabase := databases(t, driver)
			counts := map[string]tally{handlerConsumer: {}, callConsumer: {}}
			played := 0
			for _, seed := range seeds(driver) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					played++
					h := newHistory(t, driver, seed)
					h.counts = counts[h.consumer]
					h.start(newDatabase(t))
					h.play()
				})
			}

			if played >= enoughForAllSteps {
				counts[handlerConsumer].require(t, handlerConsumer, commonKinds)
				counts[callConsumer].require(t, callConsumer, slices.Concat(commonKinds, callKinds))
			}
		})
	}
}

func seeds(driver string) (all []int) {
	count := testkit.Size(4, 2000)
	switch {
	case *seedFlag >= 0:
		return []int{*seedFlag}
	case *countFlag > 0:
		count = *countFlag
	case driver != "sqlite":
		count = testkit.Size(10, 50)
	}

	for seed := range count {
		all = append(all, seed)
	}
	return all
}

// tally counts the steps that had a result, by kind.
type tally map[string]int

var (
	commonKinds = []string{
		"effect", "failure", "invalid", "conflict", "resend", "reformatted resend", "duplicate", "duplicate of a redrive",
		"edit body", "edit type", "edit key", "sent", "sent with --as-new", "resolved", "--as-new on new",
		"--as-new on conflict", "--as-new on the queue", "discard", "park", "reopen", "erase", "purge", "retain",
		string(beforePublish), string(afterPublish), "resume", "command", "late",
		"rename", "accept-queue", "move", "early move", "wrong move", "move back", "suggested move",
		"meanwhile", "overtaken", "POST send", "POST set", "POST edit", "sent by the console", "refused form", "repeated form",
		"redrive at a terminal", "park at a terminal", "discard at a terminal", "reopen at a terminal",
	}
	callKinds = []string{
		string(lostRequest), string(lostAnswer), "call made", "call not made", "call overtaken", "POST resolve",
	}
)

func (c tally) require(t *testing.T, consumer string, kinds []string) {
	t.Helper()
	t.Logf("steps of %s: %v", consumer, c)
	for _, kind := range kinds {
		if c[kind] == 0 {
			t.Errorf("no history of %s has the step %q", consumer, kind)
		}
	}
}

// history is the world of one seed. Its steps run one at a time, and only random decides between them.
type history struct {
	service

	t        *testing.T
	random   *rand.Rand
	driver   string
	consumer string // its first name, and that of its first queue
	lines    []string
	counts   tally

	name      string    // of the consumer now
	queueName string    // that it reads now
	keyRule   inbox.Key // nil for the default
	renames   int

	events  []*event
	queue   []*message.Message
	charges []charge

	steps     []func() // from which it draws
	note      dlq.Note // of the operator who works now
	openPlans int      // that wait for their confirmation

	postponed  []func() // suggestions and pages that an operator has seen, and may act on at any time
	crashed    []string // runs that can be resumed
	rekeyed    []int64  // letters whose key was edited
	edits      int
	stepsTaken int
	settling   bool // nothing fails any more, and the operator gives nothing up
}

func newHistory(t *testing.T, driver string, seed int) *history {
	t.Helper()
	h := &history{t: t, driver: driver, consumer: handlerConsumer, random: rand.New(rand.NewPCG(uint64(seed), 0))}
	if seed%2 == 1 {
		h.consumer = callConsumer
	}
	h.note = dlq.Note{Who: "ada", Why: "test"}
	h.name = h.consumer
	h.queueName = h.consumer
	if seed%4 >= 2 {
		h.keyRule = keyInCode
	}

	t.Cleanup(func() {
		if t.Failed() || *seedFlag >= 0 {
			t.Logf("history of %s, with -seed %d -driver %s:\n%s", h.consumer, seed, driver, strings.Join(h.lines, "\n"))
		}
	})
	return h
}

func (h *history) play() {
	h.drawEvents()
	h.steps = h.drawMix()
	for h.stepsTaken < drawnSteps {
		h.anyStep()
	}
	h.settle()

	if h.oneIn(2) {
		h.retain()
	}
	for _, e := range h.events {
		h.produce(e)
	}
	h.settle()
}

func (h *history) anyStep() {
	h.stepsTaken++
	pick(h, h.steps)()
}

// drawMix returns steps, each as often as its weight. Each history lacks some kinds, so that the others meet more often.
func (h *history) drawMix() []func() {
	times := func(weight int, step func()) []func() { return slices.Repeat([]func(){step}, weight) }
	mix := slices.Concat(times(12, h.deliverAny), times(4, h.resend), times(7, h.followAny), times(2, h.changeFault))
	optional := [][]func(){
		times(3, h.editBody), times(2, h.editType), times(2, h.editKey), times(2, h.redrivePlainly),
		times(3, h.redriveAsNew), times(1, h.redriveQueueAsNew), times(3, h.runPostponed), times(3, h.resume),
		times(1, h.discardAny), times(1, h.parkAny), times(1, h.reopenAny), times(1, h.eraseAny),
		times(1, h.purge), times(1, h.retain), times(2, h.resolveCalls), times(2, h.rename), times(1, h.moveByMistake),
		times(2, h.workOnLetter), times(2, h.workOnGroup), times(2, h.workOnList), times(2, h.workOnCall),
		times(1, h.workOnRun), times(2, h.redriveQueueAtTerminal), times(1, h.changeQueueAtTerminal),
	}
	for _, steps := range optional {
		if !h.oneIn(3) {
			mix = append(mix, steps...)
		}
	}
	return mix
}

// settle fixes all causes, follows the advice to its end, and checks that no effect is missing.
func (h *history) settle() {
	h.logf("--- nothing fails any more, and the operator clears the letters")
	h.settling = true
	for _, e := range h.events {
		e.fault = healthy
	}
	h.resolveCalls()

	for round := 0; ; round++ {
		for len(h.queue) > 0 {
			h.deliverAny()
		}
		open := h.openLetters()
		if len(open) == 0 {
			break
		}
		if round == adviceRounds {
			h.t.Fatalf("endless advice: %s: %s; next: %v", describeLetter(open[0]), open[0].Why, h.next(open[0]))
		}
		for _, l := range open {
			h.follow(l.ID, nil)
		}
	}

	books := h.books()
	for _, e := range h.events {
		if books[e.name] == 0 && !e.givenUp {
			h.t.Fatalf("lost effect: event %s has neither an effect nor an open letter", e.name)
		}
	}
}

func (h *history) checkAtMostOnce() {
	books := h.books()
	for _, name := range slices.Sorted(maps.Keys(books)) {
		if books[name] > 1 {
			h.t.Fatalf("doubled effect: event %s took effect %d times", name, books[name])
		}
	}
}

func (h *history) logf(format string, args ...any) {
	h.lines = append(h.lines, fmt.Sprintf(format, args...))
}

// stepf logs and counts a step.
func (h *history) stepf(kind, format string, args ...any) {
	h.counts[kind]++
	h.logf("%s: %s", kind, fmt.Sprintf(format, args...))
}

// ctx never ends, which saves the SQLite driver a goroutine for each statement.
func (h *history) ctx() context.Context { return context.WithoutCancel(h.t.Context()) }

func (h *history) must(err error) {
	h.t.Helper()
	testkit.Must(h.t, err)
}

func (h *history) oneIn(n int) bool { return h.random.IntN(n) == 0 }

func pick[T any](h *history, all []T) T { return all[h.random.IntN(len(all))] }
