package joining

import (
	"math/rand/v2"
	"slices"
)

// A tape has the choices that make a program. Every tape makes a valid one, and 0 is always the simplest choice, so
// a program shrinks when choices are deleted or lowered.
type tape struct {
	random  *rand.Rand // nil when the tape is replayed
	choices []int
	read    int
	spans   [][2]int // the choices of each repeated element
}

func seeded(seed uint64) *tape { return &tape{random: rand.New(rand.NewPCG(seed, 0))} }

func (t *tape) choose(n int, draw func() int) int {
	if t.read == len(t.choices) {
		choice := 0
		if t.random != nil {
			choice = draw()
		}
		t.choices = append(t.choices, choice)
	}
	t.read++
	return t.choices[t.read-1] % n
}

func (t *tape) pick(n int) int { return t.choose(n, func() int { return t.random.IntN(n) }) }

func (t *tape) chance(percent int) bool {
	return t.choose(2, func() int {
		if t.random.IntN(100) < percent {
			return 1
		}
		return 0
	}) == 1
}

// An option is one production of the grammar.
type option struct {
	weight  int
	allowed bool
	emit    func()
}

// oneOf emits an allowed option. The first one must be allowed.
func (t *tape) oneOf(options ...option) {
	chosen := options[t.choose(len(options), func() int {
		var urn []int
		for i, o := range options {
			if o.allowed {
				urn = append(urn, slices.Repeat([]int{i}, o.weight)...)
			}
		}
		return urn[t.random.IntN(len(urn))]
	})]
	if !chosen.allowed {
		chosen = options[0]
	}
	chosen.emit()
}

// many emits from one to most elements. Shrinking can remove all of them.
func (t *tape) many(most int, emit func()) {
	for i, percent := 0, 100; ; i, percent = i+1, 65 {
		if i >= most {
			percent = 0
		}
		from := t.read
		if !t.chance(percent) || i >= most {
			return
		}
		emit()
		t.spans = append(t.spans, [2]int{from, t.read})
	}
}

// shrink returns a simpler tape that still fails. fails must read the tape that it gets.
func (t *tape) shrink(budget int, fails func(*tape) bool) *tape {
	try := func(choices []int) bool {
		if budget--; budget < 0 {
			return false
		}
		candidate := &tape{choices: choices}
		if !fails(candidate) {
			return false
		}
		candidate.choices = candidate.choices[:candidate.read]
		t = candidate
		return true
	}

	for progress := true; progress; {
		progress = false
		for i := len(t.spans) - 1; i >= 0; i = min(i, len(t.spans)) - 1 {
			progress = try(slices.Concat(t.choices[:t.spans[i][0]], t.choices[t.spans[i][1]:])) || progress
		}
		for i := 0; i < len(t.choices); i++ {
			opensSpan := slices.ContainsFunc(t.spans, func(span [2]int) bool { return span[0] == i })
			if t.choices[i] != 0 && !opensSpan {
				progress = try(slices.Concat(t.choices[:i], []int{0}, t.choices[i+1:])) || progress
			}
		}
	}
	return t
}
