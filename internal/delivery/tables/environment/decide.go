package environment

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Finding is what an operator sees before a decision.
type Finding struct {
	// Reason says what shows that the database is a copy. It is empty if nothing does.
	Reason string `json:"reason"`
	// Work counts what is withheld, or what the next start would withhold.
	Work Waiting `json:"work"`
	// Failed cannot be sent again before the decision.
	Failed Failed `json:"failed,omitzero"`

	withheld *Withheld // nil if nothing was waiting
	stored   string    // the record
}

// NeedsDecision reports whether work waits for an operator.
func (f Finding) NeedsDecision() bool { return f.Work != Waiting{} || f.Failed != Failed{} }

// Advice describes a Finding that needs a decision. database is the CLI's name for it, and may be empty.
func (f Finding) Advice(database string) advice.Text {
	sentences := []string{"the database may be a copy, because " + f.Reason + "."}
	if f.Work != (Waiting{}) {
		sentences = append(sentences,
			"So its services withhold "+f.Work.Summary()+", and newer messages of the same topics and lanes.")
	}
	if f.Failed != (Failed{}) {
		sentences = append(sentences, "Its failed work is withheld, and cannot be sent again: "+f.Failed.Summary()+".")
	}

	return advice.Textf("%s %s", strings.Join(sentences, " "), Choices(database))
}

// Choices names both decisions.
func Choices(database string) advice.Text {
	command := advice.Environment
	if database != "" {
		command = command.In(database)
	}

	return advice.Textf("If it replaces the original, as after a restore or an upgrade, let that work run: %s; "+
		"if it is a copy, delete that work: %s", command.Flags("--original").Why(), command.Flags("--discard").Why())
}

// Inspect writes nothing. Before a service has started, it recognises another database, but not a snapshot, because only
// the service knows its broker.
func Inspect(ctx context.Context, db *sqldb.DB) (Finding, error) {
	if db.Dialect == sqldb.SQLite {
		return Finding{}, nil
	}

	f, err := inspect(ctx, db)
	if err != nil {
		return Finding{}, fmt.Errorf("check whether the database is a copy: %w", err)
	}

	return f, nil
}

var errRecordDenied = errors.New("read the record")

func inspect(ctx context.Context, db *sqldb.DB) (f Finding, err error) {
	seen, err := look(ctx, db, Service{})
	if sqldb.IsDenied(err) {
		return f, fmt.Errorf("%w: %w", errRecordDenied, err)
	}
	if err != nil || seen.stored == "" {
		return f, err
	}

	r := seen.record
	f.stored = seen.stored
	f.Reason = r.whyCopy(seen.here)
	isNoted := f.Reason == "" && r.Withheld != nil
	if isNoted {
		f.Reason = r.Withheld.Reason
		f.withheld = r.Withheld
	}
	if f.Reason == "" {
		return f, nil
	}

	tables, err := openWorkTables(ctx, db)
	if err != nil {
		return f, err
	}
	err = db.Read(ctx, func(q *sqldb.Tx) {
		if !isNoted {
			f.withheld = tables.withholdAll(q, f.Reason)
		}
		if f.withheld != nil {
			f.Work = tables.count(q, f.withheld)
			f.Failed = tables.countFailed(q)
		}
	})

	return f, err
}

// Decision is an operator's answer to a Finding. The audit log has its value.
type Decision string

const (
	// Original lets the withheld work run.
	Original Decision = "original"
	// Discard deletes the withheld work, except for the failed work.
	Discard Decision = "discard"
)

// Decide ends the withholding, and records the database's present place. It changes nothing if the record has changed since
// the operator has seen it. The audit log records the decision, if the database has one.
func Decide(ctx context.Context, db *sqldb.DB, seen Finding, decision Decision, note inbox.Note) error {
	if seen.stored == "" { // no service has recorded a place, so no start will find a copy
		return nil
	}

	if err := decide(ctx, db, seen, decision, note); err != nil {
		return fmt.Errorf("decide about the withheld work: %w", err)
	}

	return nil
}

func decide(ctx context.Context, db *sqldb.DB, seen Finding, decision Decision, note inbox.Note) error {
	log, err := openOptional(ctx, db, "inbox", "sekali_actions")
	if err != nil {
		return err
	}
	tables, err := openWorkTables(ctx, db)
	if err != nil {
		return err
	}
	now, err := look(ctx, db, Service{})
	if err != nil {
		return err
	}

	return db.Write(ctx, func(q *sqldb.Tx) error {
		r, stored := selectRecord(q, " FOR UPDATE")
		if stored != seen.stored {
			return shown.Changedf("a service has just started, or another operator has decided: check that, and repeat the command")
		}

		if decision == Discard && seen.withheld != nil {
			tables.discard(q, seen.withheld)
		}
		r.Withheld = nil
		r.moveTo(now.here)
		if r.encode() == stored { // the decision is a repeat
			return nil
		}
		replaceRecord(q, stored, r)

		if log != nil {
			q.Action(log.Schema, driver.Action{
				ID: note.ID, Who: note.Who, Why: note.Why,
				Action: "environment", Detail: string(decision) + ": " + seen.Work.Summary(),
			})
		}
		return nil
	})
}
