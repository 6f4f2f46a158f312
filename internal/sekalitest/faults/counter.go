package faults

import "sync"

// Counter counts effects outside of the database. It is the underlying type of sekalitest.Counter.
type Counter struct {
	mu   sync.Mutex
	wire *wire // of the test
	done []effect
	keys map[string]bool

	repeated *effect // the last one whose key was known
}

// effect is one call of Add.
type effect struct {
	site

	key string
}

// Add counts one effect. If the other service recognises requests that are sent again, pass the key by
// which it does that: effects with the same key count once. Otherwise pass "".
func (c *Counter) Add(key string) {
	if w := c.add(key, here()); w != nil {
		w.called()
	}
}

func (c *Counter) add(key string, at site) *wire {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at.goroutine && c.wire != nil { // a fake server, for example: the handler waits for it elsewhere
		for _, waiting := range c.wire.goroutines("") {
			if !waiting.goroutine {
				at.from = short(waiting.file)
			}
		}
	}
	if key != "" && c.keys[key] {
		c.repeated = &effect{at, key}
		return c.wire
	}
	if c.keys == nil {
		c.keys = make(map[string]bool)
	}
	c.keys[key] = true
	c.done = append(c.done, effect{at, key})
	return c.wire
}

func (c *Counter) reset(w *wire) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wire, c.done, c.keys, c.repeated = w, nil, nil, nil
}

// all returns the effects that count, and one that does not.
func (c *Counter) all() (done []effect, repeated *effect) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.done, c.repeated
}
