package joining

import (
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var (
	programs  = flag.Int("programs", defaultPrograms, "number of programs for each pool")
	firstSeed = flag.Uint64("seed", 1, "seed of the first program; the others count up")
	with      = flag.String("with", "", "skip programs that lack one of these constructs, separated by +")
	shrinks   = flag.Int("shrinks", 5, "number of failures to shrink for each pool")
)

func TestDrawnProgramsGiveAPlainResultOrFailCleanly(t *testing.T) {
	testkit.FullOnly(t)
	for _, each := range targets {
		t.Run(each.name, func(t *testing.T) {
			t.Parallel()
			tg := each.open(t)
			counts := tally{drawn: map[construct]int{}, refused: map[construct]int{}, causes: map[string]int{}}
			var findings []finding
			for seed := *firstSeed; seed < *firstSeed+uint64(*programs); seed++ {
				if !draw(seeded(seed), tg.dialect).has(strings.FieldsFunc(*with, func(r rune) bool { return r == '+' })) {
					continue
				}
				f := tg.check(seeded(seed))
				counts.add(f)
				if f.fault == "" {
					continue
				}

				if len(findings) >= *shrinks || slices.ContainsFunc(findings, f.resembles) {
					t.Errorf("seed %d: %s: %s", seed, f.fault, f.detail)
					continue
				}
				f = tg.shrink(f)
				findings = append(findings, f)
				t.Errorf("seed %d, shrunk: %s", seed, f)
			}
			t.Log(counts)
		})
	}
}

// A finding is a program with its result and its verdict.
type finding struct {
	verdict

	tape    *tape
	program program
	result  result
}

func (tg *target) check(t *tape) finding {
	p := draw(t, tg.dialect)
	got := tg.runJoined(p)
	return finding{tg.judge(p, got, differences), t, p, got}
}

func (tg *target) shrink(f finding) finding {
	f.tape.shrink(300, func(t *tape) bool {
		simpler := tg.check(t)
		if simpler.fault != f.fault {
			return false
		}
		f = simpler
		return true
	})
	return f
}

// resembles reports whether f has the fault and all the constructs of a shrunk finding.
func (f finding) resembles(shrunk finding) bool {
	return f.fault == shrunk.fault && !slices.ContainsFunc(shrunk.program.names(), func(c construct) bool {
		return !f.program.constructs[c] && c != strongerDefault
	})
}

func (f finding) String() string {
	return fmt.Sprintf("%s: %s\n%s  runs: %v; tables: {%s}",
		f.fault, f.detail, f.program.format(f.result.seen), f.result.errs, f.result.tables)
}

// A tally counts refused programs.
type tally struct {
	drawn, refused map[construct]int
	causes         map[string]int
}

var numbers = regexp.MustCompile(`"[^"]*"|\d+`)

func (c tally) add(f finding) {
	names := append(f.program.names(), "(all programs)")
	if f.program.ordinary() {
		names = append(names, "(ordinary programs)")
	}
	for _, name := range names {
		c.drawn[name]++
		if f.refusal != nil {
			c.refused[name]++
		}
	}
	if f.refusal != nil {
		c.causes[numbers.ReplaceAllString(f.refusal.Error(), "_")]++
	}
}

func (c tally) String() string {
	var b strings.Builder
	b.WriteString("refused programs, of those with a construct (* is not ordinary):\n")
	for _, name := range slices.Sorted(maps.Keys(c.drawn)) {
		refused, drawn := c.refused[name], c.drawn[name]
		fmt.Fprintf(&b, "%5.1f%% %5d of %5d  %s\n", 100*float64(refused)/float64(drawn), refused, drawn, name)
	}
	b.WriteString("causes:\n")
	for _, cause := range slices.Sorted(maps.Keys(c.causes)) {
		fmt.Fprintf(&b, "%5d  %s\n", c.causes[cause], cause)
	}
	return b.String()
}

// An inbox writes heartbeats at any time, and SQLite has one write lock.
func TestTheOracleIsNotDisturbedByWritesOfTheInbox(t *testing.T) {
	t.Parallel()
	tg, g := onSQLite(t), newGenerator(&tape{}, sqliteDialect)
	g.add(pool())
	got := tg.runJoined(g.program)

	heartbeat := must(tg.ofInbox.admin.Begin())
	defer heartbeat.Rollback()
	must(heartbeat.Exec("DELETE FROM sekali_processes"))
	if v := tg.judge(g.program, got, differences); v.fault != "" || v.refusal != nil {
		t.Errorf("%+v", v)
	}
}

// The list has nothing that the pools do not need, and no entry of it allows what another describes.
func TestEachIntendedDifferenceExists(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, driver := range []string{"postgres", ""} {
		tg := onPostgres(t, driver)
		for i, d := range differences {
			g := newGenerator(&tape{}, postgresDialect)
			d.example(g)
			logged := len(tg.log.String())
			got := tg.runJoined(g.program)

			with := finding{tg.judge(g.program, got, differences[i:i+1]), nil, g.program, got}
			if with.fault != "" || with.refusal != nil {
				t.Errorf("driver %q, %s: %s", driver, d.name, with)
			}
			if tg.judge(g.program, got, slices.Concat(differences[:i], differences[i+1:])).fault == "" {
				t.Errorf("driver %q, %s: the example also passes without this difference", driver, d.name)
			}
			if strings.Contains(d.sentence, "A warning is logged") && !strings.Contains(tg.log.String()[logged:], "transaction") {
				t.Errorf("driver %q, %s: no warning was logged", driver, d.name)
			}
		}
	}
}
