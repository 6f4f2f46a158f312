package contract

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// dimensions are the choices that make a service and its traffic.
var dimensions = map[string][]string{
	"store":        {"pgx", "pq", "mariadb", "sqlite"},
	"settings":     {"default", "serializable", "unprepared", "no-autocommit"},
	"pooler":       {"none", "pgbouncer"},
	"topics":       {"queues", "pubsub", "exchange"},
	"queue":        {"classic", "quorum"},
	"batch":        {"no", "yes"},
	"ordered":      {"no", "yes"},
	"first-number": {"1", "0"},
	"mode":         {"enforce", "observe"},
	"publish":      {"context", "tx", "in"},
	"event-id":     {"chosen", "key", "forwarded"},
	"timer":        {"none", "once", "recurring", "cancelled"},
	"wrapper":      {"none", "trust", "embedded"},
	"neighbour":    {"none", "same-routing", "other-routing", "owner"},
	"retry":        {"none", "in-place", "stored"},
	"redrive":      {"no", "yes"},
	"producer":     {"amqp091", "watermill-amqp"},
	"key":          {"event_id", "json", "cloudevent"},
	"copy":         {"exact", "bom", "gzip", "member-order", "header-case", "python"},
}

// impossible are the pairs of values that no service can have.
var impossible = []pair{
	{"pooler=pgbouncer", "store=mariadb"},
	{"pooler=pgbouncer", "store=sqlite"},
	{"settings=serializable", "store=sqlite"},
	{"settings=unprepared", "store=sqlite"},
	{"settings=no-autocommit", "store=sqlite"},
	{"settings=no-autocommit", "store=pgx"},
	{"settings=no-autocommit", "store=pq"},
	{"pooler=pgbouncer", "settings=no-autocommit"},
	{"event-id=forwarded", "key=json"},
	{"event-id=forwarded", "key=cloudevent"},
	{"batch=yes", "ordered=yes"},
	{"mode=observe", "ordered=yes"},
	{"first-number=0", "ordered=no"},
	{"batch=yes", "first-number=0"},
	{"first-number=0", "mode=observe"},
}

// pinned are choices that interact in more than pairs. Each line is always drawn.
var pinned = [][]string{
	{"mode=observe", "key=event_id", "event-id=key", "copy=member-order"},
	{"mode=observe", "key=event_id", "event-id=forwarded", "copy=header-case", "batch=no"},
	{"mode=observe", "key=event_id", "event-id=forwarded", "copy=header-case", "batch=yes"},
	{"ordered=yes", "retry=stored", "redrive=yes", "event-id=forwarded"},
	{"mode=enforce", "key=cloudevent", "copy=bom"},
	{"neighbour=owner", "timer=cancelled", "wrapper=none"},
}

// lastSeed ends the search for a combination that cannot be drawn.
const lastSeed = 10_000

// pair is two choices of the form dimension=value, in alphabetical order.
type pair [2]string

// combination has one value of each dimension.
type combination map[string]string

func draw(seed uint64) combination {
	random, names := rand.New(rand.NewPCG(seed, 0)), slices.Sorted(maps.Keys(dimensions))
	for {
		c := combination{}
		for _, name := range names {
			c[name] = dimensions[name][random.IntN(len(dimensions[name]))]
		}
		if !slices.ContainsFunc(impossible, func(p pair) bool { return c.has(p[0]) && c.has(p[1]) }) {
			return c
		}
	}
}

// has reports whether a choice was drawn. It panics on a misspelt one, which would silently test nothing.
func (c combination) has(choice string) bool {
	name, value, _ := strings.Cut(choice, "=")
	if !slices.Contains(dimensions[name], value) {
		panic(fmt.Sprintf("%q is not in the table of dimensions", choice))
	}
	return c[name] == value
}

func (c combination) choices() (all []string) {
	for name, value := range c {
		all = append(all, name+"="+value)
	}
	slices.Sort(all)
	return all
}

// pairsOf returns the possible pairs among sorted choices.
func pairsOf(choices []string) (all []pair) {
	for i, first := range choices {
		dimension := first[:strings.Index(first, "=")+1]
		for _, second := range choices[i+1:] {
			if p := (pair{first, second}); !strings.HasPrefix(second, dimension) && !slices.Contains(impossible, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// seedWith returns the first seed that draws all these choices.
func seedWith(t *testing.T, choices []string) uint64 {
	for seed := uint64(1); seed <= lastSeed; seed++ {
		if c := draw(seed); !slices.ContainsFunc(choices, func(choice string) bool { return !c.has(choice) }) {
			return seed
		}
	}
	t.Fatalf("no seed draws %v", choices)
	return 0
}

// coveringSeeds returns a covering array of strength two. It is greedy: the first seeds cover the most pairs.
func coveringSeeds(t *testing.T) (seeds []uint64) {
	const candidates = 30

	var choices []string
	for name, values := range dimensions {
		for _, value := range values {
			choices = append(choices, name+"="+value)
		}
	}
	slices.Sort(choices)
	missing := map[pair]bool{}
	for _, p := range pairsOf(choices) {
		missing[p] = true
	}

	for first := uint64(1); len(missing) > 0; first += candidates {
		if first > lastSeed {
			t.Fatalf("no seed draws these pairs; list them as impossible: %v", missing)
		}

		var best uint64
		var gain []pair
		for seed := first; seed < first+candidates; seed++ {
			fresh := slices.DeleteFunc(pairsOf(draw(seed).choices()), func(p pair) bool { return !missing[p] })
			if len(fresh) > len(gain) {
				best, gain = seed, fresh
			}
		}

		for _, p := range gain {
			delete(missing, p)
		}
		if len(gain) > 0 {
			seeds = append(seeds, best)
		}
	}
	return seeds
}
