// Package letters searches and chooses dead letters, says what to do with one, and checks whether a redrive may begin.
package letters
