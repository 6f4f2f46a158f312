package cli

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/config"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// completionTimeout is how long a press of Tab waits for databases.
const completionTimeout = time.Second

// addCompletion shows cobra's command, and completes flags and operands by the placeholders in their help. So a new
// flag that takes a `queue` needs nothing here.
func (a *app) addCompletion(root *cobra.Command) {
	root.CompletionOptions.SetDefaultShellCompDirective(cobra.ShellCompDirectiveNoFileComp)
	root.InitDefaultCompletionCmd()
	c, _, _ := root.Find([]string{"completion"})
	c.Short, c.Args, c.RunE = "Print the completion script for a shell", usage.Subcommand, usage.ShowHelp
	c.Long = "The script completes commands, flags, systems, inboxes, consumers, queues, kinds and states. " +
		"Completion only reads, and waits at most a second for a database."
	c.Example = "  source <(sekali completion bash)"

	// Only a shell's request needs the functions, and cobra keeps them until the process ends.
	if !slices.Contains(a.Args, cobra.ShellCompRequestCmd) && !slices.Contains(a.Args, cobra.ShellCompNoDescRequestCmd) {
		return
	}

	usage.Walk(root, func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			placeholder, _ := pflag.UnquoteUsage(f)
			switch {
			case placeholder != "name":
			case f.Name == "in" || f.Name == "from":
				placeholder = "inbox"
			default:
				placeholder = f.Name
			}
			_ = c.RegisterFlagCompletionFunc(f.Name, func(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
				return a.complete(c, placeholder, f.Usage, typed)
			})
		})

		c.ValidArgsFunction = func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			return a.complete(c, operand(c.Use, len(args)), "", typed)
		}
	})
}

// operand returns the placeholder of the nth operand in a usage line, in lower case.
func operand(use string, n int) string {
	use, _, _ = strings.Cut(use, " --")
	if strings.HasPrefix(use, "rename FROM") {
		use = "rename CONSUMER"
	}
	use = strings.Replace(use, "copy-claims FROM TO", "copy-claims CONSUMER CONSUMER", 1)
	for i, word := range strings.Fields(use)[1:] {
		if i == n || i < n && strings.Contains(word, "...") {
			return strings.ToLower(strings.Trim(word, "[.]"))
		}
	}

	return ""
}

func (a *app) complete(c *cobra.Command, placeholder, usage, typed string) ([]string, cobra.ShellCompDirective) {
	var all []string
	switch placeholder {
	case "file":
		return nil, cobra.ShellCompDirectiveDefault
	case "state", "verdict", "reason", "database":
		if _, list, ok := strings.Cut(usage[strings.LastIndex(usage, "`"):], ": "); ok { // as in "`state`: a, b or c"
			all = strings.Fields(strings.NewReplacer(",", "", " or ", " ").Replace(list))
		}
	case "enforce|observe":
		all = strings.Split(placeholder, "|")
	case "system":
		if file, err := config.Read(a.ConfigPath()); err == nil {
			all = file.Names()
		}
	case "inbox", "consumer", "queue", "dlq", "kind":
		all = a.lookUp(c, placeholder)
	}

	return offers(all, typed), cobra.ShellCompDirectiveNoFileComp
}

// lookUp returns the names that the system has. What fails or takes long is left out.
func (a *app) lookUp(c *cobra.Command, what string) (all []string) {
	a.Stderr = report.NewStderr(io.Discard, a.Secrets.Hide)
	a.Flags.Inboxes = slices.Compact(slices.Sorted(slices.Values(a.Flags.Inboxes))) // cobra has parsed them twice
	if a.ChooseSystem(c) != nil {
		return nil
	}

	places := a.NamedInboxes()
	names := make(map[string]bool)
	for _, g := range places {
		names[g.Name] = true
	}
	if names[a.Flags.In] {
		places = slices.DeleteFunc(places, func(g invocation.Given) bool { return g.Name != a.Flags.In })
	}
	if dsn, _ := a.Either("", a.Flags.DB, "SEKALI_DB"); dsn != "" {
		places, names[invocation.SharedName(names)] = append(places, invocation.Given{DSN: dsn}), true
	}
	if what == "inbox" {
		return slices.Collect(maps.Keys(names))
	}

	ctx, cancel := context.WithTimeout(c.Context(), cmp.Or(a.Patience, completionTimeout))
	defer cancel()
	found := make(chan []string, len(places))
	for _, g := range places {
		go func() { found <- a.namesIn(ctx, g.DSN, what) }()
	}
	for range places {
		select {
		case more := <-found:
			all = append(all, slices.DeleteFunc(more, func(name string) bool { // a tab begins a description
				return what != "kind" && strings.Contains(name, "\t")
			})...)
		case <-ctx.Done(): // SQLite waits for a lock without looking at ctx
			return all
		}
	}

	return all
}

// namesIn reads one database. A kind is followed by a tab and its description.
func (a *app) namesIn(ctx context.Context, dsn, what string) (all []string) {
	s, err := source.Parse("", dsn)
	if err != nil {
		return nil
	}
	db, err := s.Open(ctx, false)
	if err != nil {
		return nil
	}
	defer func() { _ = db.Close() }()

	table, _ := a.Either("", a.Flags.Table, "SEKALI_TABLE")
	if box, err := s.Inbox(ctx, db, source.Options{Table: table, Logger: a.Logger()}); err == nil && what != "kind" {
		consumers, _ := box.Consumers(ctx)
		for _, c := range consumers {
			switch queue := wire.ParseQueueID(c.Queue).Name; {
			case what == "consumer":
				all = append(all, c.Name)
			case what == "queue":
				all = append(all, queue)
			case queue != "":
				all = append(all, queue+".dlq")
			}
		}
	}
	if what != "kind" && (what != "queue" || len(all) > 0) { // grouping many letters is slow
		return all
	}

	letters, err := dlq.Open(ctx, db, dlq.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.Logger()})
	if err != nil {
		return all
	}
	kinds, _ := letters.Kinds(ctx, dlq.Filter{States: choice.Open})
	for _, k := range kinds {
		if what == "queue" {
			all = append(all, k.Queue)
		} else {
			all = append(all, k.ID+"\t"+report.Printable(k.Queue+": "+report.Short(secret.Mask(k.Error), 50)))
		}
	}

	return all
}

// offers returns the candidates that begin with what was typed, and that reach the command as text.
//
// Shells quote a whole name. But of several names, bash and PowerShell insert the common start without quotes, and the
// next Tab evaluates it. So a name with a shell's syntax is offered only if no other such name matches.
func offers(all []string, typed string) []string {
	plain, odd := make(map[string]string), make(map[string]string)
	for _, candidate := range all {
		switch name, _, _ := strings.Cut(candidate, "\t"); {
		case name == "" || !strings.HasPrefix(name, typed) || name[0] == '-' || strings.HasPrefix(name, "_activeHelp_"):
		case name != strings.TrimSpace(report.Printable(name)):
		case strings.ContainsAny(name, "$`;&|<>(){}[]*?!~'\"\\“”„‘’‚‛"):
			odd[name] = candidate
		default:
			plain[name] = candidate
		}
	}
	if len(odd) == 1 {
		maps.Copy(plain, odd)
	}

	return slices.Sorted(maps.Values(plain))
}
