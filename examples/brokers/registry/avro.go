package registry

import (
	"context"
	"fmt"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
)

// Avro returns the codec for Avro. reader is the schema of T. Each record is converted to it from the schema that the
// record was written with, by Avro's rules for defaults, aliases and promotions.
func Avro[T any](client *sr.Client, reader *avro.Schema) *Codec[T] {
	compile := func(ctx context.Context, schema sr.Schema) (version[T], error) {
		writer, err := parseAvro(ctx, client, new(avro.SchemaCache), schema)
		if err != nil {
			return version[T]{}, err
		}
		resolved, err := avro.Resolve(writer, reader)
		if err != nil {
			return version[T]{}, fmt.Errorf("%w: make the reader's schema compatible with it", err)
		}

		return version[T]{
			decode: func(data []byte) (T, error) { return decodeAvro[T](resolved, data) },
			encode: func(v T) ([]byte, error) { return writer.Encode(v) },
		}, nil
	}

	return &Codec[T]{client: client, format: sr.TypeAvro, compile: compile}
}

// parseAvro parses a schema after the schemas that it refers to.
func parseAvro(ctx context.Context, client *sr.Client, types *avro.SchemaCache, schema sr.Schema) (*avro.Schema, error) {
	for _, ref := range schema.References {
		// Records outlive the soft deletion of their schemas.
		found, err := client.SchemaByVersion(sr.WithParams(ctx, sr.ShowDeleted), ref.Subject, ref.Version)
		if err != nil {
			return nil, fmt.Errorf("reference %q: %w", ref.Name, classify(err))
		}
		if _, err := parseAvro(ctx, client, types, found.Schema); err != nil {
			return nil, err
		}
	}

	return types.Parse(schema.Schema)
}

func decodeAvro[T any](schema *avro.Schema, data []byte) (v T, err error) {
	rest, err := schema.Decode(data, &v)
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("%d bytes follow the value, so it has another schema: use the same registry as the producer", len(rest))
	}

	return v, err
}
