package health

import (
	"cmp"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// Service has the queues and instances with one service name in one database.
type Service struct {
	// Name and Database are empty for the queues that have no registered consumer.
	Name, Database    string
	Queues, Endpoints []queues.Queue
	Instances         []queues.Instance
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
	for _, e := range h.Endpoints {
		s := find(e.Service, e.Inbox)
		s.Endpoints = append(s.Endpoints, e)
	}

	slices.SortFunc(all, func(x, y Service) int {
		if (x.Name == "") != (y.Name == "") {
			return cmp.Compare(y.Name, x.Name)
		}
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Database, y.Database))
	})

	return all
}
