// Package registry is a recipe: codecs for Avro, Protocol Buffers and JSON Schema in the wire format of Confluent's schema
// registry. Copy this file and the file of your format. See the [guide].
//
// The Avro codec reads any schema that resolves to yours, including its references. The Protobuf codec reads the message
// with the full name of your generated type. The JSON codec does not validate a value against its schema. None of them reads
// a schema ID from a header. The recipe is tested on Kafka, with franz-go's mock of the registry.
//
// # Failures
//
// An instance asks the registry once for each schema, so records with a schema that it has read before still run while the
// registry is unavailable. For any other schema, the consumer pauses while the registry is unavailable or refuses the login.
//
// A record becomes a dead letter if the registry does not know its ID, if it lacks the prefix with the ID, if it has another
// format or type, or if its schema is incompatible.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/codecs.md#schema-registries
package registry

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/sekali-mq/sekali/router/service"
)

const (
	// fetchTimeout limits the requests for one schema.
	fetchTimeout = 10 * time.Second
	// quietAfterOutage is how long a failed request answers for all others, so that they do not each wait for a timeout.
	quietAfterOutage = time.Second
)

var header sr.ConfluentHeader

// version reads and writes what follows the ID of one schema.
type version[T any] struct {
	decode func(data []byte) (T, error)
	encode func(v T) ([]byte, error)
}

// Codec is a service.Codec. It asks the registry once for each schema ID that it can read.
type Codec[T any] struct {
	client  *sr.Client
	format  sr.SchemaType
	compile func(ctx context.Context, schema sr.Schema) (version[T], error)

	versions sync.Map // schema ID to version[T]

	fetching   sync.Mutex // allows one fetch at a time, and guards the next two fields
	outage     error
	quietUntil time.Time

	writerID int
	writer   version[T]
}

// ContentType implements service.Codec. The wire format has none.
func (*Codec[T]) ContentType() string { return "" }

// Decode implements service.Codec.
func (c *Codec[T]) Decode(body []byte) (v T, err error) {
	id, data, err := header.DecodeID(body)
	if err != nil || id <= 0 || id > math.MaxInt32 {
		return v, errors.New("the body does not begin with a zero byte and a schema ID: " +
			"let the producer use the registry's serializer, with the ID in the body")
	}

	writer, err := c.versionOf(id)
	if err == nil {
		v, err = writer.decode(data)
	}
	if err != nil {
		return v, fmt.Errorf("schema ID %d: %w", id, err)
	}

	return v, nil
}

// PublishAs chooses the registered schema that Encode writes. Call it before the service runs. Encode then never needs
// the registry.
func (c *Codec[T]) PublishAs(ctx context.Context, subject string, number int) error {
	found, err := c.client.SchemaByVersion(ctx, subject, number)
	if err == nil {
		c.writer, err = c.prepare(ctx, found.Schema)
	}
	if err != nil {
		return fmt.Errorf("publish as version %d of %q: %w", number, subject, err)
	}
	c.writerID = found.ID

	return nil
}

// Encode implements service.Codec.
func (c *Codec[T]) Encode(v T) ([]byte, error) {
	if c.writer.encode == nil {
		return nil, errors.New("the codec has no schema to write: call PublishAs at start")
	}

	data, err := c.writer.encode(v)
	if err != nil {
		return nil, err
	}
	prefix, err := header.AppendEncode(nil, c.writerID, nil)

	return append(prefix, data...), err
}

func (c *Codec[T]) versionOf(id int) (version[T], error) {
	if known, ok := c.cached(id); ok {
		return known, nil
	}

	c.fetching.Lock()
	defer c.fetching.Unlock()
	if known, ok := c.cached(id); ok {
		return known, nil
	}
	if time.Now().Before(c.quietUntil) {
		return version[T]{}, c.outage
	}

	fetched, err := c.fetch(id)
	switch {
	case err == nil:
		c.versions.Store(id, fetched)
	case errors.Is(err, errOutage):
		c.outage = err
		c.quietUntil = time.Now().Add(quietAfterOutage)
	}

	return fetched, err
}

func (c *Codec[T]) cached(id int) (version[T], bool) {
	entry, _ := c.versions.Load(id)
	known, ok := entry.(version[T])

	return known, ok
}

func (c *Codec[T]) fetch(id int) (version[T], error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()

	schema, err := c.client.SchemaByID(ctx, id)
	if err != nil {
		return version[T]{}, classify(err)
	}

	return c.prepare(ctx, schema)
}

func (c *Codec[T]) prepare(ctx context.Context, schema sr.Schema) (version[T], error) {
	if schema.Type != c.format {
		return version[T]{}, fmt.Errorf("its format is %s, not %s: give the topic the codec of that format", schema.Type, c.format)
	}

	return c.compile(ctx, schema)
}

var errOutage = errors.New("check the schema registry, its URL and the login")

// classify blames the record only if the registry itself says that it lacks a schema. Any other failure pauses the
// consumer, including an expired login and a proxy's 404.
func classify(err error) error {
	if response, ok := errors.AsType[*sr.ResponseError](err); ok {
		if sr.IsNotFoundError(response.ErrorCode) {
			return fmt.Errorf("%w: use the same registry as the producer", err)
		}
		err = fmt.Errorf("HTTP status %d %.200q", response.StatusCode, response.Message)
	}

	return service.RetryAfter(fmt.Errorf("%w: %w", err, errOutage), quietAfterOutage)
}
