package joining

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

const regenerate = "SEKALI_DOCS=write go -C internal/testing/inttest test ./databases/joining -run Docs"

// pageTemplate is docs/reference/joining-pools.md, with a tilde for each backquote. A test of package join compares the
// page's lists of functions with the code.
const pageTemplate = `# Joining pools

<!-- Generated: ` + regenerate + ` -->

A [joining pool](../guides/databases.md#your-repositories), such as ~app.DB()~, runs a repository's statements in the transaction of a
*run*, which is one execution of a handler. The same rules apply in ~InTx~. The comment of ~Inbox.DB~ has further details.

## Differences from a plain pool

A repository gets the results that a plain pool could give, with these exceptions:

| difference | what happens |
| --- | --- |
DIFFERENCES
## Inside a run

| a repository uses | what happens |
| --- | --- |
| ~BeginTx~, ~InTx~ | Each makes a savepoint, at the run's isolation level. ~ReadOnly~ is enforced. |
| ~Commit~ | The ~SET LOCAL~ settings, cursors and ~ON COMMIT~ tables of the repository's transaction end. |
| ~Rollback~ | The run fails if the rollback would also undo writes or events from outside the repository's transaction. |
| ~inbox.OnPool~ | Its statements commit by themselves on another connection, so a retry writes again. |
| goroutines | Their transactions and writes take turns, and each waits at most ~LockWait~. |
| ~pg_advisory_lock~, ~GET_LOCK~ | The lock ends with the run. On PostgreSQL, take it before ~BeginTx~, or ~Rollback~ releases it. |
| ~db.Conn~ | The connection stays in the run, whatever the context of its statements. Use ~inbox.Raw~ in place of ~Conn.Raw~. |
| ~LAST_INSERT_ID()~, ~lastval()~ | The run fails if another statement, or ~Publish~, has inserted a row since the repository's insert. |
| a context that interrupts a statement | The run fails. |

## Functions in cached statements

On lib/pq and MariaDB, Sekali keeps a handler's statements prepared, to save round trips. It does not cache a statement that calls a
function other than these. The comment of ~inbox.Config.NoShortcuts~ has the other rules.

| where | functions |
| --- | --- |
| on both | ~abs~, ~array_agg~, ~avg~, ~cast~, ~coalesce~, ~concat~, ~count~, ~current_setting~, ~ifnull~, ~length~, ~lower~, ~max~, ~min~, ~now~, ~nullif~, ~replace~, ~round~, ~row_number~, ~sum~, ~unnest~, ~upper~ |
| also on lib/pq | ~clock_timestamp~, ~convert_from~, ~pg_advisory_xact_lock~, ~pg_try_advisory_xact_lock~, ~strpos~, ~textin~, ~textout~ |
| also on MariaDB | ~instr~, ~timestampadd~, ~timestampdiff~, ~utc_timestamp~ |
`

func TestTheDocsListTheIntendedDifferences(t *testing.T) {
	const page = "../../../../../docs/reference/joining-pools.md"
	var rows strings.Builder
	for _, d := range differences {
		fmt.Fprintf(&rows, "| %s | %s |\n", d.name, d.sentence)
	}
	want := strings.NewReplacer("~", "`", "DIFFERENCES", rows.String()).Replace(pageTemplate)

	if os.Getenv("SEKALI_DOCS") == "write" {
		must(0, os.WriteFile(page, []byte(want), 0o644))
	}
	if string(must(os.ReadFile(page))) != want {
		t.Errorf("%s is out of date: run %s", page, regenerate)
	}
}
