package jms

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestOnlyJarsWithThePinnedChecksumAreKept(t *testing.T) {
	path := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(path, "mvn"), []byte("#!/bin/sh\nprintf served >client-1.jar\n"), 0o700))
	t.Setenv("PATH", path)
	folder := filepath.Join(t.TempDir(), "jars")
	get := func(content string) error {
		pinned := fmt.Sprintf("group client 1 %x\n", sha256.Sum256([]byte(content)))
		return createOnce(folder, func(draft string) error { return download(draft, pinned) })
	}

	if err := get("other"); err == nil || !strings.Contains(err.Error(), "client-1.jar has the SHA-256") {
		t.Errorf("a jar with another checksum: %v", err)
	}
	if left, _ := os.ReadDir(filepath.Dir(folder)); len(left) > 0 {
		t.Errorf("the cache keeps %v", left)
	}

	testkit.Must(t, get("served"))
	_, err := os.Stat(filepath.Join(folder, "client-1.jar"))
	testkit.Must(t, err)
}
