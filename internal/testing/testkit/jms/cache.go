package jms

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// cacheFolder names the folder in the user's cache for what is made from the input.
func cacheFolder(input []byte) (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, fmt.Sprintf("sekali-jms-%x", sha256.Sum256(input))), err
}

// createOnce creates the folder unless it exists. The folder appears only after fill has succeeded.
func createOnce(folder string, fill func(draft string) error) error {
	if _, err := os.Stat(folder); err == nil {
		return nil
	}

	if err := os.MkdirAll(filepath.Dir(folder), 0o700); err != nil {
		return err
	}
	draft, err := os.MkdirTemp(filepath.Dir(folder), "sekali-jms-draft-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(draft) }()
	if err := fill(draft); err != nil {
		return err
	}

	// Another test process may have been faster.
	if err := os.Rename(draft, folder); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return nil
}
