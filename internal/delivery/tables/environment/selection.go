package environment

import (
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// selection reads several expressions in one statement, and so from one snapshot.
type selection struct {
	targets     []any
	expressions []string
}

func (s *selection) add(into any, expression string) {
	s.targets = append(s.targets, into)
	s.expressions = append(s.expressions, expression)
}

func (s *selection) read(q *sqldb.Tx) {
	if len(s.targets) > 0 {
		q.One(s.targets, "SELECT "+strings.Join(s.expressions, ", "))
	}
}
