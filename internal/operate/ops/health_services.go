package ops

import (
	"cmp"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Rate is messages per minute. Failed counts attempts.
type Rate struct {
	Processed float64 `json:"processed"`
	Duplicate float64 `json:"duplicate"`
	Failed    float64 `json:"failed"`
}

// Retries are the messages that have failed, and wait for their next attempt.
type Retries struct {
	// Known is false if they were not counted.
	Known bool  `json:"known"`
	Count int64 `json:"count"`
	// Since is when the oldest of them first failed. For RabbitMQ, it is estimated from the history. It can be zero.
	Since time.Time `json:"since,omitzero"`
	// Errors that they have met, the most frequent first. For RabbitMQ, these are the consumer's errors since then.
	Errors []history.Failure `json:"errors,omitempty"`
}

// Instance is a running process of a service.
type Instance struct {
	Database string `json:"inbox"`
	Service  string `json:"service"`
	// Process is the host and the process ID.
	Process string          `json:"process"`
	Seen    time.Time       `json:"seen"`
	Stalls  []history.Stall `json:"stalls,omitempty"`
	// Unrecorded says that it writes no history, so its counts and stalls are not known.
	Unrecorded bool `json:"unrecorded,omitempty"`
}

// Service has the queues and instances with one service name in one database.
type Service struct {
	// Name and Database are empty for the queues that have no registered consumer.
	Name, Database string
	Queues         []Queue
	Instances      []Instance
}

// Rate adds up those of its queues. known is false if one of them lacks its history.
func (s Service) Rate() (sum Rate, known bool) {
	known = true
	for _, q := range s.Queues {
		sum = Rate{sum.Processed + q.Rate.Processed, sum.Duplicate + q.Rate.Duplicate, sum.Failed + q.Rate.Failed}
		known = known && q.History != nil
	}

	return sum, known
}

// Services groups the queues and instances by name. Queues without a consumer come last.
func (h Health) Services() (all []Service) {
	find := func(name, database string) *Service {
		i := slices.IndexFunc(all, func(s Service) bool { return s.Name == name && s.Database == database })
		if i < 0 {
			i, all = len(all), append(all, Service{Name: name, Database: database})
		}
		return &all[i]
	}

	for _, in := range h.Instances {
		s := find(in.Service, in.Database)
		s.Instances = append(s.Instances, in)
	}
	for _, q := range h.Queues {
		s := find(q.Service, q.Inbox)
		s.Queues = append(s.Queues, q)
	}

	slices.SortFunc(all, func(x, y Service) int {
		if (x.Name == "") != (y.Name == "") {
			return cmp.Compare(y.Name, x.Name)
		}
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Database, y.Database))
	})

	return all
}
