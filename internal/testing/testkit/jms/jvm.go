package jms

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
)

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

var findJDK = sync.OnceValue(func() error {
	if runtime.GOOS == "darwin" { // it has a javac even without a JDK
		return exec.Command("javac", "-version").Run()
	}
	_, err := exec.LookPath("javac")
	return err
})

// startJVM runs Client.java from a class path.
func startJVM(path string) (*jvm, error) {
	// Without localport, the client opens a port on all addresses to make its message IDs unique.
	java := exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx512m",
		"-Dactivemq.idgenerator.localport="+strconv.Itoa(os.Getpid()), "-cp", path, "sekali.Client")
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
