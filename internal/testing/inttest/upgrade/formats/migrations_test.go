package formats

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
)

// A database that has run a migration never sees a later edit of it. Files are known by their name and content, so
// their packages can move.
func TestReleasedMigrationsAreUnchanged(t *testing.T) {
	facts, root := pinned.Facts{}, os.DirFS("../../../../..")
	shop.Must(t, fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.Contains(name, "/schema/") || path.Ext(name) != ".sql" {
			return err
		}

		text, err := fs.ReadFile(root, name)
		sum := sha256.Sum256([]byte(strings.ReplaceAll(string(text), "\r\n", "\n")))
		facts.Addf(path.Base(name), "%x", sum[:6])
		return err
	}))

	facts.Check(t, "testdata/released/migrations.txt")
}
