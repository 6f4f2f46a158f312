// Package corpus scores the test kit on model-written, model-labelled handlers, made without sight of the kit.
package corpus
