package jms

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// debianJars is the folder of ActiveMQ's jars in Debian's package.
const debianJars = "/usr/share/activemq/lib"

// pinnedJars has a line for each jar that replaces the package: group, artifact, version and SHA-256.
//
//go:embed jars.txt
var pinnedJars string

// downloading keeps parallel tests from running Maven once each.
var downloading sync.Mutex

const pom = `<project>
<modelVersion>4.0.0</modelVersion><groupId>sekali</groupId><artifactId>jms</artifactId><version>0</version>
<build><plugins><plugin>
<artifactId>maven-dependency-plugin</artifactId><version>3.6.1</version>
<configuration><outputDirectory>.</outputDirectory><artifactItems>%s</artifactItems></configuration>
</plugin></plugins></build>
</project>`

// jarFolder returns the folder of the client's jars: Debian's, or else one in the user's cache.
func jarFolder() (string, error) {
	if _, err := os.Stat(filepath.Join(debianJars, "activemq-client.jar")); err == nil {
		return debianJars, nil
	}
	return cacheFolder([]byte(pinnedJars))
}

// classicJars returns the folder of ActiveMQ's jars. It skips the test if they are missing and cannot be downloaded.
func classicJars(t testing.TB) string {
	t.Helper()
	folder, err := jarFolder()
	testkit.Must(t, err)
	if _, err := os.Stat(folder); err == nil {
		return folder
	}

	testkit.SkipUnlessInstalling(t, "the jars of ActiveMQ's JMS client")
	if _, err := exec.LookPath("mvn"); err != nil {
		testkit.Install(t, "maven")
	}

	downloading.Lock()
	defer downloading.Unlock()
	testkit.Must(t, createOnce(folder, func(draft string) error { return download(draft, pinnedJars) }))
	return folder
}

// download lets Maven, which knows the user's mirrors and proxies, put the pinned jars into the folder.
func download(folder, pinned string) error {
	var items strings.Builder
	sums := map[string]string{}
	for line := range strings.Lines(pinned) {
		var group, artifact, version, sum string
		if _, err := fmt.Sscan(line, &group, &artifact, &version, &sum); err != nil {
			return fmt.Errorf("read the line %q of jars.txt: %w", line, err)
		}
		fmt.Fprintf(&items, "<item><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></item>",
			group, artifact, version)
		sums[artifact+"-"+version+".jar"] = sum
	}
	if err := os.WriteFile(filepath.Join(folder, "pom.xml"), fmt.Appendf(nil, pom, items.String()), 0o600); err != nil {
		return err
	}

	// A repository of its own: several test processes may download at once, and Maven 3 does not lock it.
	repository := filepath.Join(folder, "repository")
	defer func() { _ = os.RemoveAll(repository) }()
	maven := exec.Command("mvn", "--batch-mode", "--quiet", "-Dmaven.repo.local="+repository, "dependency:copy")
	maven.Dir = folder
	if out, err := maven.CombinedOutput(); err != nil {
		return fmt.Errorf("download the jars: %w\n%s", err, out)
	}

	for name, want := range sums {
		jar, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return err
		}
		if got := fmt.Sprintf("%x", sha256.Sum256(jar)); got != want {
			return fmt.Errorf("%s has the SHA-256 %s, want %s", name, got, want)
		}
	}
	return nil
}
