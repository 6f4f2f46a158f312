package main

import (
	"sync"
	"time"
)

// gate pauses a consumer between its turns. A message arrives after its commit, so a paused consumer has no open
// transaction, and keeps its connections and its prefetched messages.
type gate struct {
	mu     sync.Mutex
	opened sync.Cond
	state  gateState
}

// gateState counts messages since the consumer's start. passed exceeds neither allowed nor arrived.
type gateState struct {
	allowed int
	arrived int
	passed  int
	relayed int       // events that the broker has confirmed
	active  time.Time // when any count last changed
}

func newGate() *gate {
	g := &gate{}
	g.opened.L = &g.mu

	return g
}

// allow lets so many more messages pass.
func (g *gate) allow(messages int) {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.state.allowed += messages
	g.state.active = time.Now()
	g.opened.Broadcast()
}

// pass counts a finished message, and blocks until a turn has room for it.
func (g *gate) pass() {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.state.arrived++
	g.state.active = time.Now()
	for g.state.passed == g.state.allowed {
		g.opened.Wait()
	}
	g.state.passed++
}

// noteRelayed counts confirmed events.
func (g *gate) noteRelayed(events int) {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.state.relayed += events
	g.state.active = time.Now()
}

func (g *gate) read() gateState {
	g.mu.Lock()
	defer g.mu.Unlock()

	return g.state
}
