package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// TestMain is also the commands and their child processes.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 {
		if _, ok := commands[os.Args[1]]; ok {
			main()
		}
	}
	os.Exit(m.Run())
}

func needsLinux(t *testing.T) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("this measurement needs Linux")
	}
}

var runs = []string{"redrive -messages 100 -kills 1"}

// Each command runs for some seconds. The figures mean nothing then, but the final counts do.
func TestCommandsLoseAndDoubleNothing(t *testing.T) {
	testkit.Postgres(t)
	testkit.MariaDB(t)
	testkit.RabbitMQ(t)
	testkit.ActiveMQURL(t)
	if testkit.Size(false, true) {
		testkit.ArtemisURL(t)
		testkit.KafkaURL(t)
	}
	for _, args := range runs {
		t.Run(args, func(t *testing.T) {
			command := strings.Fields(args)
			cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{command[0], "-json"}, command[1:]...)...)
			cmd.Stderr = t.Output()
			out, err := cmd.Output()
			var r report
			if jerr := json.Unmarshal(out, &r); err != nil || jerr != nil {
				t.Fatalf("%v, %v: %s", err, jerr, out)
			}
			if f := r.figure("messages"); f == nil || f.Value == 0 {
				t.Errorf("no messages were counted: %s", out)
			}
		})
	}
}

func TestReportFindsWrongCounts(t *testing.T) {
	for name, effects := range map[string]map[int]int{
		"lost": {0: 1}, "doubled": {0: 2, 1: 1}, "never sent": {0: 1, 1: 1, 2: 1},
	} {
		var r report
		r.check(2, effects, once)
		if len(r.Faults) != 1 || !strings.Contains(r.Faults[0], name) {
			t.Errorf("%s: %q", name, r.Faults)
		}
	}
	for fault, books := range map[string]map[int]int{"1 updates lost": {0: 2}, "1 doubled": {0: 4}} {
		var r report
		if r.checkBooks("write-back", 3, 1, books); len(r.Faults) != 1 || !strings.Contains(r.Faults[0], fault) {
			t.Errorf("%s: %q", fault, r.Faults)
		}
	}

	var r report
	r.checkBooks("write-back", 3, 1, map[int]int{0: 3})
	r.check(2, map[int]int{0: 1, 1: 1}, once)
	if len(r.Faults) > 0 {
		t.Errorf("right counts: %q", r.Faults)
	}
}
