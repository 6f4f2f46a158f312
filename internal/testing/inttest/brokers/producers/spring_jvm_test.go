package producers

import (
	"encoding/json"
	"os"
	"os/exec"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// job lets Spring send Count requests to a queue, or receive Count events from it.
type job struct {
	Template string `json:"template"`
	Pattern  string `json:"pattern"`
	Broker   string `json:"broker"`
	Queue    string `json:"queue"`
	Count    int    `json:"count"`
}

// jvm is the running testdata/spring/Spring.java. It takes one job at a time.
type jvm struct {
	jobs    *json.Encoder
	results *json.Decoder
}

func startJVM(t *testing.T) jvm {
	if err := exec.Command("javac", "-version").Run(); err != nil {
		t.Skipf("Spring needs a JDK, version 17 or later: %v", err)
	}
	jars := testkit.Jars(t, "internal/testing/inttest/brokers/producers/testdata/spring")

	// Without localport, ActiveMQ's client opens a port on all addresses to make its message IDs unique.
	java := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
		"-Dactivemq.idgenerator.localport="+strconv.Itoa(os.Getpid()), "-cp", jars+":"+jars+"/*", "sekali.Spring")
	java.Stderr = os.Stderr
	in, err := java.StdinPipe()
	testkit.Must(t, err)
	out, err := java.StdoutPipe()
	testkit.Must(t, err)
	testkit.Must(t, java.Start())
	t.Cleanup(func() { java.Wait() })

	return jvm{json.NewEncoder(in), json.NewDecoder(out)}
}

// run returns what Spring's converter has made of each reply or event, as text.
func (v jvm) run(t *testing.T, j job) []string {
	t.Helper()
	var result struct {
		Values []string `json:"values"`
		Error  string   `json:"error"`
	}
	testkit.Must(t, v.jobs.Encode(j))
	testkit.Must(t, v.results.Decode(&result))
	if result.Error != "" {
		t.Fatalf("%s: Spring failed after %d of %d messages: %s", j.Pattern, len(result.Values), j.Count, result.Error)
	}

	return result.Values
}
