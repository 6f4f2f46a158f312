package faultproxy

import "sync"

// The directions, in Toxiproxy's words.
const (
	up   = "upstream"   // client to server
	down = "downstream" // server to client
)

// conn is one connection through the proxy: what its two links share.
type conn struct {
	proxy *Proxy
	dead  chan struct{} // closed when the connection is to be cut
	once  sync.Once
	pipes int // links that have not ended; guarded by proxy.mu

	clientCut chan struct{} // closed when only the client's side is to be cut

	mu      sync.Mutex
	spoke   string // the direction of what passed last
	silence *Fault // answers of the server do not pass anymore
	asked   bool   // the server has the request whose answer is to be lost
	dropped bool   // an answer came before asked was set
}

func (c *conn) cut() { c.once.Do(func() { close(c.dead) }) }

// cutClient ends the link to the client. The link to the server stays open.
func (c *conn) cutClient() { close(c.clientCut) }

// request notes data from the client, and counts a round trip when the client speaks after the server.
func (c *conn) request() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.spoke != up {
		c.proxy.trips.Add(1)
	}
	c.spoke = up
}

// answer notes data from the server. It returns whether the data may pass, and the fault that it sets off, if any.
func (c *conn) answer() (bool, *Fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.spoke = down
	if c.asked {
		return false, c.silence
	}
	c.dropped = c.silence != nil
	return !c.dropped, nil
}

// dropAnswer notes data from the server that has no client to go to.
func (c *conn) dropAnswer() {
	if _, fault := c.answer(); fault != nil {
		fault.strike(c)
	}
}

// silenceServer lets no answer of the server pass from now on. asked reports that the server got the request, so its next answer
// belongs to it. If a fast server has answered already, the fault strikes now: no other answer would come.
func (c *conn) silenceServer(f *Fault, asked bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.silence, c.asked = f, asked
	if asked && c.dropped {
		f.strike(c)
	}
}
