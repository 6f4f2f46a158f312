// Package private lets a public type have methods that only Sekali's own packages can call.
//
// Go has no visibility between one package and everyone, but the CLI and the web console need methods that are no part of
// the API. Such methods belong to an unexported type, which wraps the public one. The public type embeds a [Link] to its
// wrapper, under an unexported alias, and only [Of] can follow that link:
//
//	type Letters struct{ privateLink }
//	type privateLink = private.Link[privateLetters]
//	type privateLetters struct{ *Letters }
//
//	l.privateLink = private.To(privateLetters{l}) // in the constructor, and for each copy
//	private.Of(l).Peek(ctx, id, limit)            // in any of Sekali's packages
package private

// Link is embedded in a public type. It adds no exported name.
type Link[T any] struct{ to T }

// To returns the value to embed.
func To[T any](methods T) Link[T] { return Link[T]{methods} }

func (l Link[T]) follow() T { return l.to }

// Linked is a type that embeds a Link.
type Linked[T any] interface{ follow() T }

// Of returns the value that has the private methods of public.
func Of[T any](public Linked[T]) T { return public.follow() }
