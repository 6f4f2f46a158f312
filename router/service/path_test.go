package service_test

import (
	"context"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const module = "github.com/sekali-mq/sekali/"

// ourFrames returns the product's functions on the stack of this goroutine, inlined ones included.
func ourFrames() (functions []string) {
	var stack [128]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])

	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		name, ours := strings.CutPrefix(frame.Function, module)
		if ours && !strings.HasSuffix(frame.File, "_test.go") {
			functions = append(functions, name)
		}
	}

	return functions
}

func TestTheMessageOfTheREADMEPassesFewFrames(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	c := service.Config{Name: "shop", Keep: 30 * service.Day, Logger: new(testkit.Log).Logger()}
	app := open(t, pginbox.Database(db, pginbox.Config{}), url, c)

	type order struct {
		ID string `json:"id"`
	}
	orders := service.Topic[order]{Name: "orders.stock"}
	seen := make(chan []string, 1)
	service.Handle(app, orders, func(context.Context, order) error {
		seen <- ourFrames()
		return nil
	}, service.Options{Key: "json:/id"})
	start(t, app)
	send(t, app, orders.Name, `{"id":"1"}`)

	const most = 28
	frames := <-seen
	t.Logf("%d frames:\n%s", len(frames), strings.Join(frames, "\n"))
	if len(frames) > most {
		t.Errorf("a message passes %d frames before its handler, want at most %d", len(frames), most)
	}
}

// goroutinesWithLabel returns the stacks of the goroutines that have inherited a profiler label.
func goroutinesWithLabel(t *testing.T, key string) (stacks []string) {
	var profile strings.Builder
	testkit.Must(t, pprof.Lookup("goroutine").WriteTo(&profile, 1))

	for stack := range strings.SplitSeq(profile.String(), "\n\n") {
		if strings.Contains(stack, strconv.Quote(key)) {
			stacks = append(stacks, stack)
		}
	}

	return stacks
}

func TestTypedHandlersStartNoWatermillRouter(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)

	pprof.Do(t.Context(), pprof.Labels(t.Name(), ""), func(context.Context) {
		app := open(t, sqlite(t), url, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
		service.Handle(app, service.Topic[Order]{Name: "one"}, ignore, service.Options{})
		start(t, app)
	})

	stacks := strings.Join(goroutinesWithLabel(t, t.Name()), "\n\n")
	if !strings.Contains(stacks, module+"router/rabbit.") {
		t.Fatalf("the goroutines of the service lack its subscription:\n%s", stacks)
	}
	if strings.Contains(stacks, "watermill/message.(*Router)") {
		t.Errorf("a goroutine of the service runs Watermill's router:\n%s", stacks)
	}
}
