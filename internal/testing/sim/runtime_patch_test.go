package sim

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// A runtimeEdit replaces each occurrence of a text in a file of GOROOT/src.
//
// An edit must add no line and no declaration, and must leave inlinable functions alone. The runtime's export data then
// stays the same, so only the packages that import the runtime directly are compiled again. Otherwise almost all are,
// which takes minutes.
type runtimeEdit struct{ file, from, to string }

const (
	mapsDir = "internal/runtime/maps/"

	// keyIsAddress is a condition for mapsDir: the map's keys are 64-bit pointers or channels.
	keyIsAddress = `typ.Key.Size_ == 8 && typ.Key.PtrBytes != 0`
)

// bubbleRandom returns an expression for package runtime: 32 bits that look random, but depend only on the time of the
// current bubble and on salt.
func bubbleRandom(salt string) string {
	x := fmt.Sprintf("((uint64(getg().bubble.now) + uint64(%s)*0xa0761d6478bd642f) * 0x9e3779b97f4a7c15)", salt)

	return fmt.Sprintf("((%[1]s ^ %[1]s>>32) * 0xe7037ed1a0b428db >> 32)", x)
}

// runtimeEdits make the order of a bubble's goroutines depend on nothing but the simulation.
var runtimeEdits = []runtimeEdit{
	// The monitor thread preempts a goroutine after 10 ms of real time, or during a system call. WebAssembly has none.
	{"runtime/proc.go", `const haveSysmon = GOARCH != "wasm"`, `const haveSysmon = false`},

	// All goroutines wait in the global queue, first in, first out. With the local queues, a goroutine outside the
	// bubble, such as the watchdog, could change the order of the goroutines inside.
	{
		"runtime/proc.go", `func runqput(pp *p, gp *g, next bool) {`,
		`func runqput(pp *p, gp *g, next bool) { if gp != nil { lock(&sched.lock); globrunqput(gp); unlock(&sched.lock); return }`,
	},
	{"runtime/proc.go", `if pp.schedtick%61 == 0 && !sched.runq.empty() {`, `if false {`},

	// A mutex changes its order after a goroutine has waited for 1 ms of real time, so its clock stands still.
	{"runtime/sema.go", "internal_sync_nanotime() int64 {\n\treturn nanotime()", "internal_sync_nanotime() int64 {\n\treturn 1"},

	// A select among ready channels, and timers that fire together, stay random. The simulated time is their seed.
	{
		"runtime/select.go", `j := cheaprandn(uint32(norder + 1))`,
		`j := cheaprandn(uint32(norder + 1)); if gp.bubble != nil { j = uint32(` + bubbleRandom("i") + ` % uint64(norder+1)) }`,
	},
	{"runtime/time.go", `t.rand = cheaprand()`, `t.rand = uint32(` + bubbleRandom("len(ts.heap)") + `)`},

	// A select starts its timers in the order of their channels' addresses, which would shape the heap of timers. So it
	// starts them all with its first case, in the order in which it has polled them.
	{
		"runtime/select.go", "if c.timer != nil {\n\t\t\tblockTimerChan(c)",
		"if casei == lockorder[0] {\n" +
			"for _, i := range pollorder { if scases[i].c.timer != nil { blockTimerChan(scases[i].c) } }",
	},

	// This generator is behind math/rand, the first entry of a range over a map, and the waiter that database/sql serves
	// next. It does not count its calls, because a cache that is filled in the first run would make the second one differ.
	{
		"runtime/rand.go", `func rand() uint64 {`,
		`func rand() uint64 { if getg().bubble != nil { return ` + bubbleRandom("0") + `<<32 | ` + bubbleRandom("1") + ` }`,
	},

	// A key has the same hash in each process, also in a map that was created outside the bubble.
	{"runtime/rand.go", `globalRand.state.Init(*seed)`, `globalRand.state.Init([32]byte{})`},
	{"runtime/rand.go", `func maps_rand() uint64 {`, `func maps_rand() uint64 { if getg().bubble == nil { return 0 }`},

	// Addresses differ from run to run, so all pointer keys of a map get the same hash, also inside an interface. Their
	// order then depends only on when they were added. For example, a context cancels its children in such an order.
	{"runtime/alg.go", `return trimHash(c1 * typehash(t, unsafe.Pointer(&a.data), h^c0))`, `return h`},
	{mapsDir + "map.go", hashOfKey, hashOfKey + `; if ` + keyIsAddress + ` { hash = 0 }`},
	{mapsDir + "table.go", hashOfKey, hashOfKey + `; if ` + keyIsAddress + ` { hash = 0 }`},
	{mapsDir + "runtime.go", hashOfKey, hashOfKey + `; if ` + keyIsAddress + ` { hash = 0 }`},
	{
		mapsDir + "runtime_fast64.go", `if memHashAESImplemented && UseAeshash {`,
		`if ` + keyIsAddress + ` { hash = 0 } else if memHashAESImplemented && UseAeshash {`,
	},

	// Keys with equal hashes must fit into one table. A larger map would split its table until memory runs out.
	{mapsDir + "table.go", `const maxTableCapacity = 1024`, `const maxTableCapacity = 8192`},
	{
		mapsDir + "table.go", `localDepth++`,
		`localDepth++; if localDepth > 16 { fatal("the simulation's runtime limits a map to 7168 pointer keys") }`,
	},
}

const hashOfKey = `hash := typ.Hasher(key, m.seed)`

// runtimeFlags returns the flags that make the go command apply runtimeEdits. They refer to a file in tempDir.
func runtimeFlags(goroot, tempDir string) ([]string, error) {
	src := filepath.Join(goroot, "src")
	edited, err := editRuntime(src)
	if err != nil {
		return nil, err
	}
	dir, err := storeInCache(edited)
	if err != nil {
		return nil, err
	}

	replace := map[string]string{}
	for name := range edited {
		replace[filepath.Join(src, name)] = filepath.Join(dir, name)
	}
	overlay := filepath.Join(tempDir, "overlay.json")
	if err := os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": replace})), 0o600); err != nil {
		return nil, err
	}

	// File names are part of the export data, so the compiler must give the edited files their usual names.
	rename := "='-trimpath=" + dir + "=>$GOROOT/src'"

	return []string{"-overlay", overlay, "-gcflags=runtime" + rename, "-gcflags=internal/runtime/maps" + rename}, nil
}

// editRuntime returns the new text of each edited file.
func editRuntime(src string) (map[string]string, error) {
	edited := map[string]string{}
	for _, edit := range runtimeEdits {
		text, known := edited[edit.file]
		if !known {
			original, err := os.ReadFile(filepath.Join(src, edit.file))
			if err != nil {
				return nil, err
			}
			text = string(original)
		}

		if !strings.Contains(text, edit.from) {
			return nil, fmt.Errorf("%s has no %q; adapt runtimeEdits to this release of Go", edit.file, edit.from)
		}
		edited[edit.file] = strings.ReplaceAll(text, edit.from, edit.to)
	}

	return edited, nil
}

// storeInCache writes files to a directory that is named after their content. The name is part of the compiler's flags,
// so a temporary directory would have the runtime compiled for each run.
func storeInCache(files map[string]string) (dir string, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Append(nil, files)) // fmt sorts a map
	dir = filepath.Join(cache, "sekali-sim", fmt.Sprintf("%x", sum[:8]))

	for name, text := range files {
		if err := writeAtomically(filepath.Join(dir, name), text); err != nil {
			return "", err
		}
	}

	return dir, nil
}

// writeAtomically lets another run of the tests compile the file at the same time.
func writeAtomically(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	draft := fmt.Sprint(path, ".", os.Getpid())
	if err := os.WriteFile(draft, []byte(text), 0o600); err != nil {
		return err
	}

	return os.Rename(draft, path)
}
