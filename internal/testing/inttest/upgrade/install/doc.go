// Package install tags a copy of the checkout and installs it as users do: elsewhere, and without replace
// directives. It also builds a transport in a module of its own. Both need the build tag long.
package install
