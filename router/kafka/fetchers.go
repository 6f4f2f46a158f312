package kafka

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// The compressed bytes of one answer. Kafka sends a larger batch, too, if it comes first.
	fetchBytes          = 1 << 20
	fetchPartitionBytes = 128 << 10
	// fetchWait is how long a node holds a request without records. A topic that starts or resumes waits for that answer.
	fetchWait = 250 * time.Millisecond
	// A topic is paused when its tap has this much, and resumes at half. Each page keeps its whole answer in memory.
	tapPages = 32
	tapBytes = 8 << 20
	// recordOverhead is about the size of a kgo.Record.
	recordOverhead = 200
	// purgeWait limits the wait for a client to forget a topic, which can take long during an outage.
	purgeWait = time.Second
)

// fetchers are the fetching clients of a Broker. All topics share the first client. A client has only one place in each
// partition, so a second reader of a topic, such as a detour, gets a further client. The zero value works.
type fetchers struct {
	mu  sync.Mutex
	all []*fetcher
}

// fetcher passes the answers of one client to the taps of its topics. It never waits for a reader.
type fetcher struct {
	client  *kgo.Client
	stop    context.CancelFunc
	running sync.WaitGroup
	readers int // guarded by fetchers.mu

	mu        sync.Mutex
	taps      map[string]*tap // a tap stays until no answer for it can come
	interrupt func()          // ends the current poll
}

// tap has the pages of a topic that its reader has not taken yet.
type tap struct {
	fetcher *fetcher
	topic   string
	filled  chan struct{}
	removed chan struct{}

	// fetcher.mu guards these fields.
	pages  []kgo.FetchTopic
	bytes  int
	paused bool
	purged bool
}

// fetch reads committed records and transaction markers until ctx ends. While each blocks, other topics go on.
func (b *transport) fetch(ctx context.Context, topic string, from map[int32]kgo.Offset, each func(kgo.FetchTopic)) error {
	t, err := b.fetchers.open(topic, b.newFetcher)
	if err != nil {
		return err
	}
	defer b.fetchers.close(t)
	t.fetcher.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: from})

	for ctx.Err() == nil {
		if page, ok := t.take(); ok {
			each(page)
			continue
		}

		select {
		case <-t.filled:
		case <-ctx.Done():
		}
	}

	return nil
}

func (b *transport) newFetcher() (*fetcher, error) {
	ctx, stop := context.WithCancel(context.Background())
	client, err := b.newClient(
		kgo.WithContext(ctx), kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // or a marker at the end would stay as lag
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchPartitionBytes), kgo.FetchMaxWait(fetchWait),
	)
	if err != nil {
		stop()
		return nil, err
	}

	f := &fetcher{client: client, stop: stop, taps: make(map[string]*tap), interrupt: func() {}}
	f.running.Go(func() {
		for ctx.Err() == nil {
			f.poll(ctx)
		}
	})

	return f, nil
}

// open returns a tap of the first client that does not have the topic.
func (s *fetchers) open(topic string, create func() (*fetcher, error)) (*tap, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, f := range s.all {
		if t := f.addTap(topic); t != nil {
			return t, nil
		}
	}

	f, err := create()
	if err != nil {
		return nil, err
	}
	s.all = append(s.all, f)

	return f.addTap(topic), nil
}

// close ends a tap, and with the last tap its client.
func (s *fetchers) close(t *tap) {
	f := t.fetcher

	s.mu.Lock()
	f.readers--
	last := f.readers == 0
	if last {
		s.all = slices.DeleteFunc(s.all, func(other *fetcher) bool { return other == f })
	} else {
		f.running.Go(t.purge)
	}
	s.mu.Unlock()

	if last {
		f.stop()
		f.running.Wait()
		f.client.Close()
		f.removePurged()

		return
	}

	select {
	case <-t.removed:
	case <-time.After(purgeWait): // the topic's next reader takes another client
	}
}

// addTap returns nil if the topic has a tap. The caller holds fetchers.mu.
func (f *fetcher) addTap(topic string) *tap {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.taps[topic] != nil {
		return nil
	}
	f.readers++
	f.taps[topic] = &tap{fetcher: f, topic: topic, filled: make(chan struct{}, 1), removed: make(chan struct{})}

	return f.taps[topic]
}

func (f *fetcher) poll(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	f.mu.Lock()
	f.interrupt = cancel
	f.mu.Unlock()
	f.removePurged()

	fetches := f.client.PollFetches(ctx)

	f.mu.Lock()
	defer f.mu.Unlock()
	fetches.EachTopic(func(page kgo.FetchTopic) {
		if t := f.taps[page.Topic]; t != nil {
			t.put(page)
		} else if page.Topic == "" && !errors.Is(fetches.Err0(), context.Canceled) { // an error of the whole client
			for _, t := range f.taps {
				t.put(page)
			}
		}
	})
}

// removePurged must not run during a poll, or a topic's next reader could get an answer for the previous reader.
func (f *fetcher) removePurged() {
	f.mu.Lock()
	defer f.mu.Unlock()

	for topic, t := range f.taps {
		if t.purged {
			f.client.ResumeFetchTopics(topic) // a pause outlives a purge
			delete(f.taps, topic)
			close(t.removed)
		}
	}
}

// purge makes the client forget the topic with its buffers, its errors and its ID.
func (t *tap) purge() {
	f := t.fetcher
	f.client.PurgeTopicsFromClient(t.topic)

	f.mu.Lock()
	defer f.mu.Unlock()
	t.purged = true
	f.interrupt()
}

// put adds a page. The caller holds fetcher.mu.
func (t *tap) put(page kgo.FetchTopic) {
	t.pages = append(t.pages, page)
	t.bytes += sizeOfPage(page)
	if len(t.pages) >= tapPages || t.bytes >= tapBytes {
		t.paused = true
		t.fetcher.client.PauseFetchTopics(t.topic)
	}

	select {
	case t.filled <- struct{}{}:
	default:
	}
}

func (t *tap) take() (page kgo.FetchTopic, ok bool) {
	t.fetcher.mu.Lock()
	defer t.fetcher.mu.Unlock()

	if len(t.pages) == 0 {
		return page, false
	}
	page = t.pages[0]
	t.pages = slices.Delete(t.pages, 0, 1)
	t.bytes -= sizeOfPage(page)

	if t.paused && len(t.pages) <= tapPages/2 && t.bytes <= tapBytes/2 {
		t.paused = false
		t.fetcher.client.ResumeFetchTopics(t.topic)
	}

	return page, true
}

func sizeOfPage(page kgo.FetchTopic) (bytes int) {
	page.EachRecord(func(r *kgo.Record) { bytes += recordOverhead + sizeOfRecord(r) })
	return bytes
}

func sizeOfRecord(r *kgo.Record) int {
	bytes := len(r.Key) + len(r.Value)
	for _, header := range r.Headers {
		bytes += len(header.Key) + len(header.Value)
	}

	return bytes
}
