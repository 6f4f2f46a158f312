package kafka

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const dialTimeout = 5 * time.Second

// codecs has the values of the URL's parameter compression.
var codecs = map[string]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
	"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

// newClient does not connect yet. The options in own override the user's options.
func (b *transport) newClient(own ...kgo.Opt) (*kgo.Client, error) {
	return b.newClientAt(b.seeds.responsive(), own...)
}

func (b *transport) newClientAt(seeds []string, own ...kgo.Opt) (*kgo.Client, error) {
	client, err := kgo.NewClient(slices.Concat([]kgo.Opt{kgo.SeedBrokers(seeds...)}, b.options, own)...)
	if err != nil {
		return nil, optionsError(err)
	}

	return client, nil
}

func optionsError(err error) error { return setupErrorf("check kafka.Config.ClientOptions: %w", err) }

// clientOptions returns the options that all clients share.
func clientOptions(s settings, c Config) ([]kgo.Opt, error) {
	options := []kgo.Opt{
		kgo.ClientID(strings.TrimSuffix("sekali-"+c.Service, "-")),
		kgo.DialTimeout(dialTimeout),
		kgo.MetadataMinAge(250 * time.Millisecond), // finds a new leader or topic soon
		kgo.MetadataMaxAge(time.Minute),
		kgo.DisableClientMetrics(), // sending them delays Close
	}
	if mechanism := s.mechanism(); mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	if codec, ok := codecs[s.compression]; ok {
		options = append(options, kgo.ProducerBatchCompression(codec))
	}
	options = append(options, c.ClientOptions...)

	if s.encrypted {
		return withTLS(options, c.TLS, s.files)
	}
	if c.TLS != nil || s.files.IsSet() {
		return nil, errors.New("TLS is set, but the URL is not encrypted: begin it with kafka+ssl://")
	}

	return options, nil
}
