package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// stepMigrate is the first step of a recovery. A backup can be older than the schema, and the other steps cannot open its
// tables then. So this step runs before them, and outside package procedure.
const stepMigrate = "migrate"

// migrateBackups migrates the restored databases whose schema is outdated. It prints nothing about the others.
func (a *app) migrateBackups(ctx context.Context, c procedure.Config) error {
	all, _ := a.sources() // the step check reports a wrong or missing inbox

	for _, o := range all {
		if !slices.Contains(c.Restored, o.name) {
			continue
		}
		if err := a.migrateBackup(ctx, o, c.DryRun); err != nil {
			return fmt.Errorf("%s: %w", stepMigrate, err)
		}
	}

	return nil
}

func (a *app) migrateBackup(ctx context.Context, o openInbox, dryRun bool) error {
	var m migration
	m.table, _ = a.either("", a.flags.table, "SEKALI_TABLE")
	series, states, err := a.inspectSchema(ctx, m, &o)
	if err != nil {
		return err
	}

	// A program that is wired by hand has only some parts, so a missing part alone is no reason to migrate.
	lastOutdated := -1
	for i, state := range states {
		if state.Version > 0 && state.Version < sqldb.SchemaVersion {
			lastOutdated = i
		}
	}
	if lastOutdated < 0 {
		return nil
	}

	command := a.forInbox(o.name, advice.Migrate.Flags("--apply"))
	if a.flags.table != "" {
		command = command.Flag("--table", shell.Word(a.flags.table))
	}

	version := reportOf(o, series, states).Version
	a.printMigrateStepf("%s has schema version %d, and needs version %d.", o.name, version, sqldb.SchemaVersion)
	if dryRun {
		return leftf("nothing was changed, and the other steps can be checked only after the migration: %s", command)
	}
	if err := a.confirm(ctx, fmt.Sprintf("Migrate the tables of %s to version %d", o.name, sqldb.SchemaVersion)); err != nil {
		return err
	}

	// One outdated part comes last. After an interruption, it makes the next run create the parts that are still missing.
	for _, part := range slices.Concat(series[:lastOutdated], series[lastOutdated+1:], series[lastOutdated:lastOutdated+1]) {
		err := part.Apply(ctx, o.db)
		if sqldb.IsDenied(err) {
			return askOwner(ctx, o, command)
		}
		if err != nil {
			return o.source.Explain(err)
		}
	}

	a.printMigrateStepf("%s is migrated.", o.name)
	if o.source.Kind != source.SQLite {
		a.printMigrateStepf("If its service does not own the tables, grant it the new ones: %s", command.Flag("--grant", "ROLE"))
	}

	return nil
}

// askOwner returns the refusal for a user who may not change tables. The command also grants that user the new tables,
// because the other steps need them.
func askOwner(ctx context.Context, o openInbox, command advice.Command) error {
	var user string
	if err := o.db.QueryRowContext(ctx, "SELECT current_user").Scan(&user); err != nil {
		return o.source.Explain(err)
	}

	return failf("%s may not change the tables of %s. Let their owner run this, with another --grant if the service has its "+
		"own role, and then recover again: %s", user, o.name, command.Flag("--grant", shell.Word(user)))
}

func (a *app) printMigrateStepf(format string, args ...any) {
	a.printStep(procedure.Line{Name: stepMigrate, Kind: procedure.Result, Text: advice.Textf(format, args...)})
}
