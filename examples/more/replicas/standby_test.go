//go:build long

package replicas

import (
	"net/url"
	"os/exec"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// cloneScript replaces the data directory $1 with a standby of the server $2. The port and the owner stay.
const cloneScript = `pg_basebackup -d "$2" -D "$1.new" -R -c fast --no-sync
cp "$1/postgresql.conf" "$1.new"
chown -R --reference="$1" "$1.new"
mv "$1" "$1.old"
mv "$1.new" "$1"`

func TestRecipesOnAStandbyThatLags(t *testing.T) {
	primary := testkit.Start(t, "postgres")
	standby := testkit.Start(t, "postgres")

	// The standby inherits the primary's password, so both get the standby's.
	address, err := url.Parse(standby.URL())
	testkit.Must(t, err)
	password, _ := address.User.Password()
	testkit.Exec(t, testkit.Pool(t, "pgx", primary.URL()), schema, "ALTER ROLE CURRENT_USER PASSWORD '"+password+"'")
	source, err := url.Parse(primary.URL())
	testkit.Must(t, err)
	source.User = address.User

	var dir string
	testkit.Must(t, testkit.Pool(t, "pgx", standby.URL()).QueryRow("SHOW data_directory").Scan(&dir))
	standby.Stop()
	if out, err := exec.Command("sh", "-ec", cloneScript, "clone", dir, source.String()).CombinedOutput(); err != nil {
		t.Fatalf("clone the primary: %v\n%s", err, out)
	}
	standby.Start()

	replica := testkit.Pool(t, "pgx", standby.URL())
	testkit.Exec(t, replica, "SELECT pg_wal_replay_pause()")
	testRecipes(t, source.String(), standby.URL())

	const sales = "SELECT count(*) FROM sales"
	want := testkit.Count(t, testkit.Pool(t, "pgx", source.String()), sales)
	testkit.Exec(t, replica, "SELECT pg_wal_replay_resume()")
	testkit.Until(t, "the standby has caught up", func() bool { return testkit.Count(t, replica, sales) == want })
}
