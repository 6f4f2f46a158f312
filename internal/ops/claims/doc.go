// Package claims has the rules for deleting claims from an inbox: forgetting one, and purging old ones.
package claims
