package advice

// Audience is a kind of reader for whom a fix is different.
type Audience int

// The audiences.
const (
	CLI         Audience = iota + 1 // runs commands, and cannot call Go functions
	Checker                         // runs InboxCheck
	NamedSystem                     // has chosen a system of the configuration file, which ignores variables
	Person                          // reads text instead of JSON, and has no use for long lists
)

// Variant returns a fix that reads as usual, except for one audience.
func Variant(usual string, audience Audience, variant Text) Text {
	return Text{{prose: usual, audience: audience, variant: variant}}
}

// For returns the text with the variants of an audience.
func (t Text) For(audience Audience) (chosen Text) {
	for _, p := range t {
		if p.audience == audience {
			chosen = chosen.add(p.variant...)
		} else {
			chosen = chosen.add(p)
		}
	}
	return chosen
}

// SetBroker is the fix for a missing broker URL.
func SetBroker(usual string) Text {
	return Variant(usual, NamedSystem, Prose(`set "broker" in the configuration file`))
}

// CreateTables is the fix for missing tables, for a Go program and for the CLI.
func CreateTables(inGo string) Text {
	return Variant(inGo, CLI, Textf(`is this the database that the services use? If it is, run "%s", `+
		`or the statements of "%s" with your migration tool`, Migrate.Flags("--apply"), Migrate.Flags("--print")))
}

// AllowLoss is the fix that accepts a database which can lose commits. The option is a field of a store's Config.
func AllowLoss(option string) Text {
	return Variant("set "+option, Checker, Textf("set %s and pass --allow-loss-on-crash", option))
}
