package pgxinbox

import (
	"strings"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// pgx takes the name of a prepared statement in place of its text. The Join must read the text, so each connection
// remembers the texts of its names. It asks the server about a name that was prepared elsewhere, as in AfterConnect.

const namedKey = "sekali: texts by name"

// named returns the texts of the connection's prepared statements. The caller holds mu.
func (s *session) named() map[string]string {
	data := s.conn.Conn().PgConn().CustomData()
	texts, ok := data[namedKey].(map[string]string)
	if !ok {
		texts = map[string]string{}
		data[namedKey] = texts
	}
	return texts
}

// noteName records a statement that was just prepared. The caller holds mu.
func (s *session) noteName(name, text string) {
	if name != "" && name != text {
		s.named()[name] = text
	}
}

// resolveNames replaces each name in a batch by the text of its statement. The caller holds mu.
func (s *session) resolveNames(batch []join.Statement) error {
	texts := s.named()
	for i := range batch {
		name := batch[i].SQL
		isOneWord := !strings.ContainsAny(name, " \t\r\n;")
		if texts[name] == "" && isOneWord && s.Failure() == nil {
			found, err := s.Strings("SELECT statement FROM pg_prepared_statements WHERE name = $1 AND NOT from_sql", name)
			if err != nil {
				return err
			}
			if len(found) == 1 {
				texts[name] = found[0]
			}
		}

		if text := texts[name]; text != "" {
			batch[i].SQL = text
		}
	}
	return nil
}
