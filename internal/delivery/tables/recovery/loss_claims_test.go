package recovery

import (
	"strconv"
	"strings"
	"testing"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheLossCheckReadsOnlyItsSampleOfANewConsumer(t *testing.T) {
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Exec(t, db, `CREATE TABLE claims (consumer_name TEXT, message_key TEXT, PRIMARY KEY (consumer_name, message_key))
			WITH (autovacuum_enabled = false);
		INSERT INTO claims SELECT 'old', generate_series(1, 5000);
		ANALYZE claims;
		INSERT INTO claims SELECT 'new', generate_series(1, 2000)`)

	var sample []txn.Commit
	for i := range 300 {
		sample = append(sample, txn.Commit{Consumer: "new", Key: strconv.Itoa(i + 1)})
	}
	w := &LossWatch{db: &sqldb.DB{Dialect: sqldb.Postgres}, table: sqldb.ClaimsTable{Quoted: "claims"}}

	var plan string
	testkit.Must(t, db.QueryRow("EXPLAIN (ANALYZE, FORMAT YAML) SELECT 1 WHERE "+w.allExist(sample)).Scan(&plan))
	if strings.Count(plan, "Rows Removed by Filter: ") != strings.Count(plan, "Rows Removed by Filter: 0") {
		t.Errorf("the check reads other claims, too:\n%.2000s", plan)
	}
}
