package waiting

// A retry or timer vanishes soon after an operator has changed it. When an interrupted command is repeated, only the
// audit log tells an ID that is done from one that is mistyped.

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// WasChanged reports whether the audit log has an action, such as audit.ActionTimerCancel, on a retry or timer. It is
// false if that cannot be read.
func WasChanged(ctx context.Context, s *system.System, ref Ref, action string) bool {
	d, err := databaseOf(ctx, s, ref)
	if err != nil {
		return false
	}

	ref.Database = ""
	beginning := fmt.Sprintf("timer %s named ", ref)
	if action == audit.ActionRetryRun {
		beginning = fmt.Sprintf("retry %s in queue ", ref)
	}

	return d.hasEntry(ctx, action, "instr(detail, ?) = 1", beginning)
}

// WasNameChanged is WasChanged for a timer with this name, in any database.
func WasNameChanged(ctx context.Context, s *system.System, name, action string) bool {
	all, _ := databases(s)

	return slices.ContainsFunc(all, func(d *database) bool {
		return d.hasEntry(ctx, action, "instr(detail, ?) > 0", fmt.Sprintf(" named %.255q, to ", name))
	})
}

// hasEntry looks for an action whose detail meets a condition. See auditDetail for its form.
func (d *database) hasEntry(ctx context.Context, action, condition, text string) (found bool) {
	log, err := d.table(ctx, "inbox", "sekali_actions")
	if err != nil || log == nil {
		return false
	}

	err = log.Read(ctx, func(q *sqldb.Tx) {
		found = q.One([]any{new(int)},
			"SELECT 1 FROM "+log.Schema+"sekali_actions WHERE action = ? AND "+condition+" LIMIT 1", action, text)
	})

	return found && err == nil
}
