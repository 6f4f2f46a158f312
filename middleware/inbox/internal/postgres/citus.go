package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// twoPhaseTable is an empty Citus-managed local table beside the table of claims.
//
// Citus does not count writes to ordinary tables, such as a claim. If a transaction writes to one worker only, that
// worker commits first and without PREPARE, so a failure can leave the effect without its claim. Any write to a managed
// local table makes Citus commit in two phases, even if it changes no row.
const twoPhaseTable = "sekali_citus"

// checkCitus refuses the layouts of a Citus cluster that do not work. It returns Server.TwoPhase.
func checkCitus(ctx context.Context, tx *sql.Tx, t sqlstore.Table, o CheckOptions) (twoPhase string, err error) {
	var isWorker, hasWorkers, propagates bool
	err = tx.QueryRowContext(ctx, `SELECT groupid <> 0, EXISTS (SELECT FROM pg_dist_node WHERE groupid <> 0),
		current_setting('citus.propagate_set_commands') <> 'none'
		FROM pg_dist_local_group`).Scan(&isWorker, &hasWorkers, &propagates)
	if err != nil {
		return "", err
	}
	if isWorker {
		return "", driver.ConfigErrorf(o.Op,
			"the server is a Citus worker, whose claims other nodes would not see: connect to the coordinator")
	}

	faults, err := citusTableFaults(ctx, tx, t, o.Logger)
	if err != nil {
		return "", err
	}
	if propagates && !o.AllowReadOnly { // Citus forwards the whole text that contains a SET LOCAL
		faults = append(faults, errors.New("citus.propagate_set_commands would send Sekali's statements to the workers: "+
			"set it to none, and switch it on with SET LOCAL in the handlers that need it"))
	}

	var table string
	var usable bool
	err = tx.QueryRowContext(ctx, `SELECT name, EXISTS (SELECT FROM pg_dist_partition WHERE logicalrelid = to_regclass(name)
			AND partmethod = 'n' AND repmodel <> 't' AND colocationid = 0 AND has_table_privilege(logicalrelid, 'DELETE'))
		FROM pg_class, concat(relnamespace::regnamespace, '.`+twoPhaseTable+`') name
		WHERE oid = to_regclass($1::text)`, t.Claims).Scan(&table, &usable)
	switch {
	case err != nil:
		return "", err
	case usable:
		twoPhase = "DELETE FROM " + table
	case hasWorkers && !o.AllowReadOnly:
		faults = append(faults, fmt.Errorf("a Citus worker could commit a handler's writes without their claim. "+
			"To commit in two phases, run: CREATE TABLE IF NOT EXISTS %[1]s (); GRANT DELETE ON %[1]s TO PUBLIC; "+
			"SELECT citus_add_local_table_to_metadata('%[1]s')", table))
	}

	if len(faults) > 0 {
		return "", driver.ConfigErrorf(o.Op, "%w", errors.Join(faults...))
	}
	return twoPhase, nil
}

// volatileTables are, like the claims, changed by statements with volatile functions such as clock_timestamp. Citus
// rejects those on any table that it manages.
var volatileTables = []string{
	"sekali_calls", "sekali_consumers", "sekali_crashes", "sekali_dead_letters", "sekali_history", "sekali_instances",
	"sekali_offsets", "sekali_order_groups", "sekali_outbox_relay", "sekali_outbox_topics", "sekali_processes",
	"sekali_queued", "sekali_restores", "sekali_run_leases", "sekali_runs", "sekali_turns",
}

// citusTableFaults returns an error for each of Sekali's tables that Citus must not manage, and warns of the others
// that it manages. None may have rows on a worker, where they can be invisible although their claim is committed.
func citusTableFaults(ctx context.Context, tx *sql.Tx, t sqlstore.Table, log *slog.Logger) (faults []error, err error) {
	const query = `SELECT logicalrelid::text, c.relname::text, c.oid = claims.oid, CASE WHEN repmodel = 't' THEN 'reference'
			WHEN partmethod = 'n' AND colocationid = 0 THEN 'managed local' ELSE 'distributed' END
		FROM pg_dist_partition JOIN pg_class c ON c.oid = logicalrelid JOIN pg_class claims ON claims.oid = to_regclass($1::text)
		WHERE c.oid = claims.oid OR starts_with(c.relname, 'sekali_') AND c.relname <> '` + twoPhaseTable + `'
			AND (c.relnamespace = claims.relnamespace OR pg_table_is_visible(c.oid))
		ORDER BY 1`

	err = sqlstore.Each(ctx, tx, query, []any{t.Claims}, func(rows *sql.Rows) error {
		var table, name, kind string
		var isClaims bool
		if err := rows.Scan(&table, &name, &isClaims, &kind); err != nil {
			return err
		}

		fault := fmt.Errorf("table %[1]s is a %[2]s table of Citus. Distribute only your own tables, "+
			"and keep Sekali's as ordinary tables on the coordinator: SELECT undistribute_table('%[1]s')", table, kind)
		mayWork := kind == "managed local" && !isClaims && !slices.Contains(volatileTables, name)
		if mayWork {
			log.WarnContext(ctx, "Citus may reject statements on one of Sekali's tables", "err", fault)
		} else {
			faults = append(faults, fault)
		}
		return nil
	})
	return faults, err
}
