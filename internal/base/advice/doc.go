// Package advice words what operators read: counts, and the commands that fix a problem.
package advice
