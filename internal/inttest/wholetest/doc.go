// Package wholetest runs the program of docs/service.md, and kills it.
package wholetest
