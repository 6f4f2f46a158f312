package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
)

// readMoves returns what gives a baseline today's paths. Each line of the file has the released and the current path of
// an internal package. Users reach its types through aliases, so they notice a changed type, but not a changed path.
func readMoves(name string) (*strings.Replacer, error) {
	text, err := os.ReadFile(name) //nolint:gosec // the developer names it
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	var pairs []string
	for line := range strings.Lines(string(text)) {
		paths := strings.Fields(line)
		if len(paths) != 2 || !strings.Contains(paths[0], "/internal/") {
			return nil, fmt.Errorf("%s: %q: give the released and the current path of an internal package", name, line)
		}

		from, to := paths[0], paths[1]
		pairs = append(pairs, strconv.Quote(from), strconv.Quote(to), "-- "+from+" --", "-- "+to+" --")
	}

	return strings.NewReplacer(pairs...), nil
}
