package jms

import (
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

var (
	//go:embed Client.java
	clientSource string
	//go:embed Classic.java
	classicSource string
	//go:embed Artemis.java
	artemisSource string
)

// provider is a broker's JMS library, with the JVM that runs Client.java on it.
type provider struct {
	api    string // the Java package of JMS
	source string // the class Provider
	jars   func(testing.TB) string

	once sync.Once
	jvm  *jvm
	err  error
}

var (
	classic = &provider{api: "javax.jms", source: classicSource, jars: classicJars}
	artemis = &provider{api: "jakarta.jms", source: artemisSource, jars: artemisJars}
)

func artemisJars(t testing.TB) string {
	t.Helper()
	return testkit.Jars(t, "scripts/artemis")
}

// shared returns the provider's JVM, which the first call starts.
func (p *provider) shared(jars string) (*jvm, error) {
	p.once.Do(func() { p.jvm, p.err = p.start(jars) })
	return p.jvm, p.err
}

func (p *provider) start(jars string) (*jvm, error) {
	classes, err := cacheFolder([]byte(jars + clientSource + p.source))
	if err != nil {
		return nil, err
	}
	if err := createOnce(classes, func(draft string) error { return p.compile(draft, jars) }); err != nil {
		return nil, err
	}
	return startJVM(classes + ":" + jars + "/*")
}

func (p *provider) compile(folder, jars string) error {
	javac := exec.Command("javac", "-J-XX:TieredStopAtLevel=1", "--release", "11", "-proc:none",
		"-cp", jars+"/*", "-d", folder)
	for name, source := range map[string]string{"Client.java": clientSource, "Provider.java": p.source} {
		file := filepath.Join(folder, name)
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(source, "javax.jms", p.api)), 0o600); err != nil {
			return err
		}
		javac.Args = append(javac.Args, file)
	}

	if out, err := javac.CombinedOutput(); err != nil {
		return fmt.Errorf("javac: %w\n%s", err, out)
	}
	return nil
}
