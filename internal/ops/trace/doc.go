// Package trace follows a message and the messages that it caused through all tables, to explain or to erase them.
package trace
