package activemq_test

import (
	"github.com/sekali-mq/sekali/internal/operate/health"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/router/activemq"
)

// health returns what "sekali status" shows.
func (s *shop) health() health.Health {
	b := connect(s.t, s.url+s.parameters, activemq.Config{})
	defer b.Close()

	all := system.New(s.Letters(), patience)
	all.SetTransport(b)
	all.AddDatabase(system.Stores{Name: "shop", Inbox: s.Inbox(), Outbox: s.Outbox(), Pool: s.db})

	return health.Read(s.t.Context(), all, nil)
}
