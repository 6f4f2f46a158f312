package usage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// Exactly wants one argument for each name.
func Exactly(names ...string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if err := AtLeast(names...)(c, args); err != nil {
			return err
		}
		if len(args) > len(names) {
			return exit.Usagef("unexpected argument %q: give only %s, and quote texts with blanks", args[len(names)], strings.Join(names, " "))
		}
		return nil
	}
}

// AtLeast wants an argument for each name, and accepts more.
func AtLeast(names ...string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) < len(names) {
			return exit.Usagef("%s is missing", names[len(args)])
		}
		for i, arg := range args {
			if strings.TrimSpace(arg) == "" {
				return exit.Usagef("argument %d is empty", i+1)
			}
		}
		return nil
	}
}

// HeaderPairs reads the values of a repeated name=value flag. Without values, it returns nil.
func HeaderPairs(flag string, texts []string) (map[string]string, error) {
	if len(texts) == 0 {
		return nil, nil
	}

	pairs := make(map[string]string)
	for _, text := range texts {
		name, value, ok := strings.Cut(text, "=")
		if !ok || name == "" {
			return nil, exit.Usagef("%s %q: write it as name=value", flag, text)
		}
		if before, ok := pairs[name]; ok && before != value {
			return nil, exit.Usagef("%s has two values for %q: run the command once for each", flag, name)
		}
		pairs[name] = value
	}

	return pairs, nil
}

// OneOf reads the value of a flag that has a fixed set of values.
func OneOf[S ~string](flag, text string, all []S) (S, error) {
	if s := S(strings.ToLower(input.Clean(text))); slices.Contains(all, s) {
		return s, nil
	}
	return "", exit.Usagef("%s %q: must be one of %s", flag, text, Join(all))
}

// Join lists values with commas.
func Join[S ~string](all []S) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(all), "[]"), " ", ", ")
}

// Number is a number for a field, "" if it is 0.
func Number[N cmp.Ordered](n N) string {
	if text := fmt.Sprint(n); text != "0" {
		return text
	}
	return ""
}
