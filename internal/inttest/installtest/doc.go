// Package installtest tags a copy of the checkout and installs it as users do: elsewhere, and without replace
// directives. The installation needs the build tag long.
package installtest
