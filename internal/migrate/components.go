package migrate

import "fmt"

// Source returns a component's migrations. table is the inbox's Config.Table.
type Source func(table string) (Set, error)

type sourceName struct{ component, dialect string }

var sources = make(map[sourceName]Source)

// Register lets the CLI find migrations that their package does not export. Call it only while
// packages are initialized.
func Register(component string, d *Dialect, source Source) {
	sources[sourceName{component, d.Name}] = source
}

// Find returns the migrations of a component that the program links.
func Find(component, dialect, table string) (Set, error) {
	source, ok := sources[sourceName{component, dialect}]
	if !ok {
		return Set{}, fmt.Errorf("there is no component %q for %s", component, dialect)
	}
	return source(table)
}
