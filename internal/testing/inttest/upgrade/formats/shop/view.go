package shop

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// View is what the public API shows: the fields of each object, by the object's name.
type View map[string]Fields

// Fields has every exported field of a value as text, by its path.
type Fields map[string]string

// InboxView reads the consumers and claims.
func (s *Shop) InboxView() View {
	t, ctx, v := s.t, s.t.Context(), View{}
	t.Helper()

	consumers, err := s.Inbox.Consumers(ctx)
	Must(t, err)
	Add(v, "consumer", consumers)

	var claims []inbox.Record
	for _, key := range s.Column(t, "SELECT DISTINCT message_key FROM processed_messages ORDER BY 1") {
		found, err := private.Of(s.Inbox).Claims(ctx, key)
		Must(t, err)
		claims = append(claims, found...)
	}
	Add(v, "claim", claims)

	return v
}

// View adds the dead letters and runs.
func (s *Shop) View() View {
	t, ctx, v := s.t, s.t.Context(), s.InboxView()
	t.Helper()

	for listed, err := range s.Letters.Each(ctx, dlq.Filter{States: dlq.States()}, dlq.OldestFirst) {
		Must(t, err)
		l, err := s.Letters.Get(ctx, listed.ID)
		Must(t, err)
		judged, err := s.Letters.Judge(ctx, l)
		Must(t, err)
		history, err := s.Letters.History(ctx, l.ID)
		Must(t, err)

		name := fmt.Sprintf("%02d %s", l.ID, cmp.Or[any](l.Message.Headers["name"], l.Key))
		v["letter "+name] = FieldsOf(l)
		v["verdict "+name] = Fields{"Verdict": string(judged[0].Verdict), "Compared": fmt.Sprint(judged[0].Compared)}
		Add(v, "event "+name, history)
	}

	runs, err := s.Letters.Runs(ctx, 100)
	Must(t, err)
	for _, run := range runs {
		v["run "+run.ID] = FieldsOf(run)
	}
	return v
}

// Add numbers the objects of a list.
func Add[T any](v View, name string, list []T) {
	for i, object := range list {
		v[fmt.Sprintf("%s #%02d", name, i)] = FieldsOf(object)
	}
}

// FieldsOf leaves out the ages, which change with the clock. Headers keep their types.
func FieldsOf(object any) Fields {
	f := Fields{}
	f.add("", "", reflect.ValueOf(object))
	return f
}

func (f Fields) add(path, kind string, v reflect.Value) {
	path = strings.TrimPrefix(path, ".")
	if !v.IsValid() {
		f[path] = "nil"
		return
	}

	switch value := v.Interface().(type) {
	case time.Time:
		f[path] = kind + value.UTC().Format(time.RFC3339Nano)
		return
	case []byte:
		f[path] = kind + describeBytes(value)
		return
	}

	switch v.Kind() {
	case reflect.Pointer:
		f.add(path, "", v.Elem())
	case reflect.Interface:
		f.add(path, v.Elem().Kind().String()+" ", v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && field.Name != "Age" && field.Name != "Silent" {
				f.add(path+"."+field.Name, "", value)
			}
		}
	case reflect.Map, reflect.Slice:
		f[path+".len"] = strconv.Itoa(v.Len())
		for key, value := range v.Seq2() {
			f.add(fmt.Sprintf("%s.%v", path, key), "", value)
		}
	default:
		quoted := strconv.Quote(fmt.Sprint(v))
		f[path] = kind + quoted[1:len(quoted)-1]
	}
}

// describeBytes keeps the view of a large body small.
func describeBytes(value []byte) string {
	const longestShown = 64 << 10
	if len(value) > longestShown {
		return fmt.Sprintf("%d bytes with the SHA-256 %x", len(value), sha256.Sum256(value))
	}

	return hex.EncodeToString(value)
}
