// Package contentiontest runs repositories that are right in one loop, and compares their books with that loop's. It
// also checks the warning about lost updates, the cost of conflicts, and migrations that rewrite a table under load.
package contentiontest
