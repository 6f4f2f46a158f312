//go:build long

package contract

import (
	"flag"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var tryGaps = flag.Bool("gaps", false, "also run the scenarios that a path is declared to fail")

func TestContract(t *testing.T) {
	t.Parallel()
	all := paths
	if *against == "" { // that program is built without the tag long
		all = slices.Concat(paths, portPaths)
	}

	for _, p := range all {
		for _, promise := range promises {
			for _, s := range promise.scenarios {
				t.Run(p.name+"/"+promise.name+"/"+s.name, func(t *testing.T) { p.play(t, promise, s) })
			}
		}
	}
}

func (p path) play(t *testing.T, promise promise, s scenario) {
	for _, g := range p.gaps {
		declared := g.promise == promise.name && slices.Contains(g.scenarios, s.name)
		if declared && !*tryGaps {
			t.Skip(g.reason)
		}
	}

	testkit.Heavy(t)
	b := newBank(t, p, s)
	s.play(b)
	if p.check != nil {
		p.check(b)
	}
}
