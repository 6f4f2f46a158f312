package main

import (
	"context"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// profile writes a CPU profile until the command ends. Without a file name, it does nothing.
func profile(t *tool, name string) {
	if name == "" {
		return
	}

	file, err := os.Create(name)
	t.must(err)
	t.must(pprof.StartCPUProfile(file))
	t.Cleanup(func() {
		pprof.StopCPUProfile()
		t.must(file.Close())
	})
}

// liveHeap returns the megabytes that this process cannot free.
func liveHeap() float64 {
	runtime.GC()

	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}

// busyPing measures the median round trip, in microseconds, while as many connections are busy as a consumer has.
func busyPing(ctx context.Context, t *tool, url string) float64 {
	const each = 200
	took, errs := make([]time.Duration, workers*each), make([]error, workers)

	var all sync.WaitGroup
	connected := make(chan struct{})
	for worker := range workers {
		conn, err := pgx.Connect(ctx, url)
		t.must(err)
		all.Go(func() {
			defer conn.Close(ctx)
			<-connected
			for i := 0; i < each && errs[worker] == nil; i++ {
				began := time.Now()
				errs[worker] = conn.Ping(ctx)
				took[worker*each+i] = time.Since(began)
			}
		})
	}
	close(connected)
	all.Wait()

	for _, err := range errs {
		t.must(err)
	}
	slices.Sort(took)
	return float64(took[len(took)/2].Microseconds())
}
