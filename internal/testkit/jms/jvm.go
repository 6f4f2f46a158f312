package jms

import (
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
)

// libraries is the folder of ActiveMQ's jars in Debian's package.
const libraries = "/usr/share/activemq/lib"

//go:embed Client.java
var source []byte

type request struct {
	ID                     int
	Verb                   string
	Broker, User, Password string
	Destination, Selector  string
	Subscription           string
	Timeout                int64 // in milliseconds
	Messages               []wireMessage
}

type answer struct {
	ID       int
	Error    string
	Messages []wireMessage
}

type wireMessage struct {
	Message
	Body, Properties value
}

// jvm is the running Client.java. Callers take turns to read its answers: a goroutine for that would outlive the tests,
// and count as a leak.
type jvm struct {
	reading chan struct{} // full while a caller reads
	answers *json.Decoder

	mu       sync.Mutex
	requests *json.Encoder
	last     int
	waiting  map[int]chan answer
}

func installed() error {
	_, compiler := exec.LookPath("javac")
	_, jars := os.Stat(filepath.Join(libraries, "activemq-client.jar"))
	return errors.Join(compiler, jars)
}

var shared = sync.OnceValues(func() (*jvm, error) {
	classes, err := compile()
	if err != nil {
		return nil, err
	}

	// Without localport, the client opens a port on all addresses to make its message IDs unique.
	java := exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx512m",
		"-Dactivemq.idgenerator.localport="+strconv.Itoa(os.Getpid()), "-cp", classes+":"+libraries+"/*", "sekali.Client")
	java.Stderr = os.Stderr
	in, err := java.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := java.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &jvm{
		reading: make(chan struct{}, 1), answers: json.NewDecoder(out),
		requests: json.NewEncoder(in), waiting: map[int]chan answer{},
	}, java.Start()
})

// compile returns the folder of the classes, which is kept in the user's cache under the hash of the source.
func compile() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	classes := filepath.Join(cache, fmt.Sprintf("sekali-jms-%x", sha256.Sum256(source)))
	if _, err := os.Stat(classes); err == nil {
		return classes, nil
	}

	if err := os.MkdirAll(cache, 0o700); err != nil {
		return "", err
	}
	draft, err := os.MkdirTemp(cache, "sekali-jms-draft-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(draft) }()
	file := filepath.Join(draft, "Client.java")
	if err := os.WriteFile(file, source, 0o600); err != nil {
		return "", err
	}
	javac := exec.Command("javac", "-J-XX:TieredStopAtLevel=1", "--release", "11", "-proc:none",
		"-cp", libraries+"/*", "-d", draft, file)
	if out, err := javac.CombinedOutput(); err != nil {
		return "", fmt.Errorf("javac: %w\n%s", err, out)
	}

	// Another test process may have been faster.
	if err := os.Rename(draft, classes); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	return classes, nil
}

func (j *jvm) call(r request) ([]wireMessage, error) {
	mine := make(chan answer, 1)
	j.mu.Lock()
	j.last++
	r.ID = j.last
	j.waiting[r.ID] = mine
	err := j.requests.Encode(r) //nolint:musttag // Client.java uses the names of the fields
	j.mu.Unlock()

	for err == nil {
		select {
		case a := <-mine:
			if a.Error != "" {
				return nil, errors.New(a.Error)
			}
			return a.Messages, nil
		case j.reading <- struct{}{}:
			if len(mine) == 0 {
				err = j.read()
			}
			<-j.reading
		}
	}
	return nil, err
}

// read hands the next answer to its caller.
func (j *jvm) read() error {
	var a answer
	if err := j.answers.Decode(&a); err != nil { //nolint:musttag // Client.java uses the names of the fields
		if a.ID == 0 {
			return fmt.Errorf("read from the JVM: %w", err)
		}
		a.Error = err.Error()
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	j.waiting[a.ID] <- a
	delete(j.waiting, a.ID)
	return nil
}
