package kafka

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// seedWait is how much longer than the fastest host a host may take before it counts as silent.
const seedWait = time.Second

// seedList has the hosts of the URL. franz-go asks its seeds in turn, also long after its start, and waits a whole
// timeout for a silent seed. So clients get only the other hosts.
type seedList struct {
	hosts  []string
	silent sync.Map // hosts, as keys
}

// responsive returns the hosts that answer or fail at once, or all hosts if there is no such host.
func (s *seedList) responsive() []string {
	var hosts []string
	for _, host := range s.hosts {
		if _, silent := s.silent.Load(host); !silent {
			hosts = append(hosts, host)
		}
	}
	if hosts == nil {
		return s.hosts
	}

	return hosts
}

// probeSeeds asks all hosts at once. It returns an error if none accepts the login.
func (b *transport) probeSeeds(c *connection) error {
	hosts := b.seeds.hosts
	if len(hosts) == 1 {
		return nil
	}

	results := make(chan error, len(hosts))
	for _, host := range hosts {
		b.seeds.silent.Store(host, true)
		c.watching.Go(func() {
			silent, err := b.probeSeed(c.ended, host)
			results <- err
			for silent && backoff.Sleep(c.ended, pingEvery) == nil {
				silent, _ = b.probeSeed(c.ended, host)
			}
		})
	}

	// An accepted login says more than a refused login, and a refusal more than an outage.
	best := <-results
	for range len(hosts) - 1 {
		var enough <-chan time.Time
		if best == nil {
			enough = time.After(seedWait)
		} else if needsOperator(best) {
			enough = time.After(dialTimeout)
		}

		select {
		case err := <-results:
			if err == nil || best != nil && needsOperator(err) {
				best = err
			}
		case <-enough:
			return best
		}
	}

	return best
}

// probeSeed logs in at one host, and takes it off the silent hosts unless it fails slowly.
func (b *transport) probeSeed(ctx context.Context, host string) (silent bool, err error) {
	client, err := b.newClientAt([]string{host}, kgo.WithContext(ctx))
	if err != nil {
		return false, err
	}
	defer client.Close()

	began := time.Now()
	err = b.logIn(ctx, client)
	silent = err != nil && time.Since(began) > seedWait
	if !silent {
		b.seeds.silent.Delete(host)
	}

	return silent, err
}
