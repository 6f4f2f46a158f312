package advice

// DeclareForRowLocks follows each advice to use FOR UPDATE on MySQL and MariaDB.
//
// There, a locking read raises a consumer to SERIALIZABLE unless a level is declared. READ COMMITTED
// prevents that, but has no gap locks, and turns off the checks against lost updates.
const DeclareForRowLocks = "set Isolation: sql.LevelReadCommitted in mysqlinbox.Config; " +
	"check-then-insert then needs a unique key in every handler, and read-then-save a lock " +
	"(" + Manual + "guides/databases.md#row-locks-on-mysql-and-mariadb)"
