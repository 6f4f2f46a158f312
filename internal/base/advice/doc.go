// Package advice words what operators read: counts, and the commands that fix a problem. A Text keeps its commands as
// values until it is printed, so that the CLI can render them for the system and the inbox that it works on.
package advice
