// Package wiring runs a program on package service, with a call, metrics and the web console, and kills it.
package wiring
