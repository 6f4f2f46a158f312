package faults

// origin is where requests come from.
type origin struct {
	line    string // of the handler; empty for the inbox
	claimed bool   // they are in the transaction of the message
}

// point names a request that can be cut, in a way that holds in the next run. Its position among all requests does
// not: the inbox also sends some on a timer, and pools ping idle connections.
type point struct {
	origin origin
	number int // among the requests of its origin, from 1
}

// coverage says which requests earlier runs have cut.
type coverage struct{ last map[origin]int }

func (c *coverage) add(p point)      { c.last[p.origin] = p.number }
func (c *coverage) has(p point) bool { return p.number <= c.last[p.origin] }

// cuts reports whether a request is the one that does not succeed. commits means that it ends a transaction.
func (s story) cuts(p point, commits bool) bool {
	switch {
	case s.covered != nil:
		return !s.covered.has(p)
	case s.cutAt != point{}:
		return s.cutAt == p
	}

	return s.fails && commits && p.origin == origin{claimed: true}
}
