package sekalitest

import (
	"database/sql"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Join returns what [inbox.Inbox.DB] returns in your service. db is the pool that Once passes to the func that makes
// your handler. Give the result to your repositories, and db itself to outbox.Open.
func (s *Service[DB]) Join(db *sql.DB, c inbox.DBConfig) *sql.DB {
	found, _ := s.boxes.Load(db)
	box, ok := found.(*inbox.Inbox)
	if !ok {
		panic("sekalitest: Join needs the pool that Once passes to the func that makes the handler")
	}

	joined, err := box.DB(c)
	if err != nil {
		panic("sekalitest: " + err.Error()) // s.t may belong to another goroutine
	}
	s.t.Cleanup(func() { _ = joined.Close() })
	return joined
}
