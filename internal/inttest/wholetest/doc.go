// Package wholetest runs the program of docs/guides/service.md, and kills it.
package wholetest
