package textfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// HidePath cuts the path in a file's error down to the part that exists. The rest may be a secret that someone has
// pasted in place of a path.
func HidePath(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || exists(failed.Path) {
		return err
	}

	folder, _ := filepath.Abs(failed.Path)
	for !exists(folder) && folder != filepath.Dir(folder) {
		folder = filepath.Dir(folder)
	}

	return fmt.Errorf("open a file below %s: %w; give the path of a readable file, and not its content", folder, failed.Err)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
