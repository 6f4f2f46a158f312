package procedure

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// adviseSequences prints the SQL that advances the application's sequences. The recovery does not run it: it has no
// privilege on the application's tables, and only an operator can tell how many IDs the lost period has used.
func adviseSequences(ctx context.Context, s step, d *database, db *sqldb.DB) {
	const harm = "before the service handles messages, or new work gets IDs that others know from the lost period"

	all, err := recovery.Sequences(ctx, db)
	if err != nil {
		s.printf(Warning, "The ID sequences of %s were set back. Advance them %s. They cannot be listed: %s",
			d.Name, harm, d.Explained(err))
		return
	}

	var names, statements, counterless []string
	for _, seq := range all {
		names = append(names, seq.Name)
		if seq.Advance == "" {
			counterless = append(counterless, seq.Name)
		} else {
			statements = append(statements, seq.Advance)
		}
	}

	if len(names) > 0 {
		s.printf(Warning, "The ID sequences of %s were set back: %s. Advance them %s.", d.Name, strings.Join(names, ", "), harm)
	} else if db.MySQL() {
		s.printf(Warning, "If %s has AUTO_INCREMENT tables that this user cannot see, advance them %s.", d.Name, harm)
	}
	if len(statements) > 0 {
		s.printf(Warning, "Unless you have done so, run this in %s, with larger numbers if more IDs were lost: %s",
			d.Name, strings.Join(statements, " "))
	}
	if len(counterless) > 0 {
		s.printf(Warning, "Without AUTOINCREMENT, SQLite continues after the highest row. Keep a placeholder row with a "+
			"higher ID than any lost one in: %s.", strings.Join(counterless, ", "))
	}
}
