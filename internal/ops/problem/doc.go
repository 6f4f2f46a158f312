// Package problem names the kinds of problems that need an operator. Alerts and scripts match these names.
package problem
