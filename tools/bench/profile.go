package main

import (
	"os"
	"runtime"
	"runtime/pprof"
)

// profiles names the files of pprof profiles. An empty name means no profile.
type profiles struct{ CPU, Memory string }

func (p profiles) start(t *tool) (stop func()) {
	create := func(name string) *os.File {
		file, err := os.Create(name)
		t.must(err)
		t.Cleanup(func() { t.must(file.Close()) })

		return file
	}
	if p.CPU != "" {
		t.must(pprof.StartCPUProfile(create(p.CPU)))
	}
	if p.Memory != "" {
		runtime.MemProfileRate = 1 // so that the counts are exact
	}

	return func() {
		pprof.StopCPUProfile()
		if p.Memory != "" {
			runtime.GC() // the profile ends at the last collection
			t.must(pprof.Lookup("allocs").WriteTo(create(p.Memory), 0))
		}
	}
}

// liveHeap returns the megabytes that this process cannot free.
func liveHeap() float64 {
	runtime.GC()

	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}
