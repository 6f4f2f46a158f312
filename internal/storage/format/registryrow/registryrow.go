// Package registryrow encodes the flags that the registry of consumers keeps inside key rules and process names. Other
// releases read and write the same rows, so an encoding never changes.
package registryrow

import "strings"

const (
	callPrefix    = "call "
	derivesSuffix = "+KeepSent"
)

// KeyRule is the key rule of a consumer in sekali_consumers.
type KeyRule struct {
	Rule string
	// MakesCalls is stored in the rule so that the registry refuses a queue that changes from one kind of handler to
	// the other while processes of the old kind may run.
	MakesCalls bool
}

// String returns the stored form.
func (r KeyRule) String() string {
	if r.MakesCalls {
		return callPrefix + r.Rule
	}
	return r.Rule
}

// ParseKeyRule reads the stored form of a KeyRule.
func ParseKeyRule(stored string) (r KeyRule) {
	r.Rule, r.MakesCalls = strings.CutPrefix(stored, callPrefix)
	return r
}

// Process is the name of a process in sekali_processes.
type Process struct {
	Name string
	// DerivesIDs says that the process derives the IDs of events. Releases without KeepSent never set it.
	DerivesIDs bool
}

// String returns the stored form.
func (p Process) String() string {
	if p.DerivesIDs {
		return p.Name + derivesSuffix
	}
	return p.Name
}

// ParseProcess reads the stored form of a Process.
func ParseProcess(stored string) (p Process) {
	p.Name, p.DerivesIDs = strings.CutSuffix(stored, derivesSuffix)
	return p
}
