package ops

// Memory is what a program that reads Health again and again remembers. The zero value is ready.
type Memory struct{}
