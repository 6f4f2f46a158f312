package kafka

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// maxRecord is below Kafka's default limit for a request. Up to this size, the topic's own limit decides.
const maxRecord = 64 << 20

// producer sends records for one caller at a time.
//
// If a record fails, franz-go fails the records that are buffered behind it, but takes new ones. So all records are
// buffered before the first is sent, and no record of an earlier caller stays in the client.
type producer struct {
	client     *kgo.Client // nil until open
	abort      context.CancelFunc
	partitions map[string]int // by topic, for the topics that are known to exist
}

func (p *producer) open(b *transport) (err error) {
	if p.client != nil {
		return nil
	}

	ctx, abort := context.WithCancel(b.closing)
	p.abort, p.partitions = abort, map[string]int{}
	p.client, err = b.newClient(
		kgo.WithContext(ctx),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.RecordPartitioner(partitioner{}),
		kgo.ManualFlushing(),
		kgo.ProducerBatchMaxBytes(maxRecord),
		kgo.RecordRetries(5), // then the outbox shows the cause, and tries again
		kgo.RetryBackoffFn(func(tries int) time.Duration { return time.Duration(min(tries, 10)) * 100 * time.Millisecond }),
	)
	if err != nil {
		abort()
	}

	return err
}

// reset drops the client with its unsent records, and with what it knows of topics and rights.
func (p *producer) reset() {
	if p.client != nil {
		p.abort()
		p.client.Close()
	}
	*p = producer{}
}

// produce sets the result of each event. If ctx ends first, the caller must reset the producer.
func (p *producer) produce(ctx context.Context, events []*event) {
	type answer struct {
		index int
		err   error
	}
	answers := make(chan answer, len(events))
	for i, e := range events {
		p.client.Produce(ctx, new(e.record), func(_ *kgo.Record, err error) { answers <- answer{i, err} })
	}

	var flushing sync.WaitGroup
	defer flushing.Wait()
	flushing.Go(func() { _ = p.client.Flush(ctx) }) // the answers have the errors

	answered := make([]bool, len(events))
	for range events {
		select {
		case a := <-answers:
			events[a.index].err, answered[a.index] = a.err, true
		case <-ctx.Done():
		}
	}

	for i, e := range events {
		if !answered[i] {
			e.err = fmt.Errorf("the partition's leader has not answered: %w", context.Cause(ctx))
		}
	}
}
