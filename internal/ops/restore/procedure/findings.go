package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
)

// findings are what a decision or a step has to tell the operator. step.report prints the lines. The other fields are
// returned up to the step verify, which makes its summary of them.
type findings struct {
	lines []Line

	// unseen names what the recovery could not check.
	unseen []string
	// first is what the operator must do before any repair, or is empty.
	first string
	// acceptFlags accept the printed problems in the next run. Each entry is one flag, with its value if it has one.
	acceptFlags [][]string
	// stoppedConsumers have queues in which events of lost requests may wait.
	stoppedConsumers []string
	// lostRequests says that a warning has listed events of lost requests.
	lostRequests bool
}

func (f *findings) addf(kind Kind, format string, args ...any) {
	f.lines = append(f.lines, Line{Kind: kind, Text: advice.Textf(format, args...)})
}

// acceptWith adds a flag to acceptFlags, unless it is there already.
func (f *findings) acceptWith(flag ...string) {
	if !slices.ContainsFunc(f.acceptFlags, func(other []string) bool { return slices.Equal(flag, other) }) {
		f.acceptFlags = append(f.acceptFlags, flag)
	}
}

// merge combines findings in their order. For the field first, the last one that is set wins.
func merge(all ...findings) findings {
	var sum findings
	for _, f := range all {
		sum.lines = append(sum.lines, f.lines...)
		sum.unseen = append(sum.unseen, f.unseen...)
		sum.first = cmp.Or(f.first, sum.first)
		sum.stoppedConsumers = append(sum.stoppedConsumers, f.stoppedConsumers...)
		sum.lostRequests = sum.lostRequests || f.lostRequests
		for _, flag := range f.acceptFlags {
			sum.acceptWith(flag...)
		}
	}

	return sum
}

// listKeys returns keys as the words of a shell. A person gets only the first ones, and JSON output has all.
func listKeys(keys []string) advice.Text {
	const most = 20

	words := make([]string, len(keys))
	for i, key := range keys {
		words[i] = shell.Word(key)
	}

	all := strings.Join(words, ", ")
	if len(words) <= most {
		return advice.Prose(all)
	}

	return advice.Variant(all, advice.Person,
		advice.Textf("%s, and %d more (--json lists all)", strings.Join(words[:most], ", "), len(words)-most))
}
