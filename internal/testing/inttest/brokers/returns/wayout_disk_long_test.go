//go:build long && linux

package returns

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTwentyFiveRestartsOnAFullDiskLoseNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	disk := mountSmallDisk(t)
	server := testkit.Start(t, "postgres")

	admin := testkit.Pool(t, "postgres", server.URL())
	var data string
	testkit.Must(t, admin.QueryRow("SHOW data_directory").Scan(&data))
	info, err := os.Stat(data)
	testkit.Must(t, err)
	owner := info.Sys().(*syscall.Stat_t)
	location := filepath.Join(disk, "tables")
	testkit.Must(t, os.Mkdir(location, 0o700))
	testkit.Must(t, os.Chown(location, int(owner.Uid), int(owner.Gid)))
	testkit.Exec(t, admin, "CREATE TABLESPACE small LOCATION '"+location+"'")

	for _, name := range []string{"own/loop", "own/lanes", "theirs/concurrent", "theirs/lanes"} { // they share the disk
		t.Run(name, func(t *testing.T) {
			w := newWorker(newShopOn(t, testkit.NewVirtualHost(t), server.NewDatabase(), nil), setups[name])
			w.exec("ALTER TABLE sekali_queued SET TABLESPACE small")

			// A table that has had rows keeps some free space, into which a small row fits on a full disk.
			w.exec(`INSERT INTO sekali_queued (broker, topic, lane, lane_name, behind, event_id, uuid, metadata, payload, created_at)
				VALUES ('', '', '', '', 1, '', '', '', '', now()); DELETE FROM sekali_queued`)

			w.restartOnAFullDisk(101, 25, func() (free func()) { return fillDisk(t, disk) })
		})
	}
}

// mountSmallDisk skips the test unless it may mount a file system.
func mountSmallDisk(t *testing.T) (path string) {
	path, err := os.MkdirTemp("", "sekali-disk") // PostgreSQL's user cannot enter t.TempDir
	testkit.Must(t, err)
	t.Cleanup(func() { _ = os.Remove(path) })

	if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=16m,mode=755", "tmpfs", path).CombinedOutput(); err != nil {
		t.Skipf("it needs the permission to mount a tmpfs: %v: %s", err, out)
	}
	t.Cleanup(func() { testkit.Must(t, syscall.Unmount(path, syscall.MNT_DETACH)) })

	return path
}

func fillDisk(t *testing.T, disk string) (free func()) {
	ballast := filepath.Join(disk, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 17<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the disk is not full: %v", err)
	}

	free = func() { _ = os.Remove(ballast) }
	t.Cleanup(free)

	return free
}
