package main

import "slices"

// The README's program is also compared with the libraries that a team might choose instead. They run on pgx, at the
// row's concurrency and latency.
func init() {
	libraries := []system{
		{label: riverLabel, ahead: riverAhead, run: onRiver},
		{label: dbosLabel, run: onDBOS},
	}

	for _, name := range []string{readmeRow, readmeRow + distant, readmeRow + concurrent + distant} {
		i := slices.IndexFunc(systems, func(s system) bool { return s.name == name })
		for _, rival := range libraries {
			rival.name = rival.label + " beside " + name
			rival.store = onPgx
			rival.oneLoop = systems[i].oneLoop
			rival.workers = systems[i].workers
			rival.trip = systems[i].trip

			systems[i].rivals = append(systems[i].rivals, rival.name)
			systems = append(systems, rival)
		}
	}
}
