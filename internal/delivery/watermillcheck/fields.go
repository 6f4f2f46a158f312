package watermillcheck

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

const (
	// watermillPath begins the import paths of Watermill and its Pub/Subs.
	watermillPath = "github.com/ThreeDotsLabs/watermill"
	sekaliPath    = "github.com/sekali-mq/sekali/"
	// ownSubscriber has the configuration of watermill-amqp's subscriber.
	ownSubscriber = "sekaliamqp.Subscriber"
	// maxLayers ends the search through decorators that refer to each other.
	maxLayers = 12
)

func isTrue(v reflect.Value) bool { return v.Kind() == reflect.Bool && v.Bool() }

// isUnset is false for a missing field, so an unknown version of a library is not refused.
func isUnset(v reflect.Value) bool { return v.IsValid() && v.IsZero() }

// text returns "" for a missing field.
func text(v reflect.Value) string {
	if !v.IsValid() {
		return ""
	}

	return fmt.Sprint(v)
}

// address identifies a value behind a pointer. It returns "" for other values.
func address(v reflect.Value) string {
	if !v.CanAddr() {
		return ""
	}

	return fmt.Sprint(v.Addr().Pointer())
}

// stockType returns a name such as "amqp.Subscriber", or "" if the type is not Watermill's.
func stockType(v reflect.Value) string {
	if !v.IsValid() || !strings.HasPrefix(v.Type().PkgPath(), watermillPath) {
		return ""
	}

	return path.Base(v.Type().PkgPath()) + "." + v.Type().Name()
}

// isSekali reports whether the type is one of Sekali's publishers or subscribers.
func isSekali(v reflect.Value) bool {
	folder, ours := strings.CutPrefix(v.Type().PkgPath(), sekaliPath)

	return ours && slices.Contains([]string{"router/internal/mill", "middleware/outbox", "router/rabbit", "router/sekaliamqp"}, folder)
}

// kindOf is stockType, and also names Sekali's types, such as ownSubscriber.
func kindOf(v reflect.Value) string {
	if isSekali(v) {
		return v.Type().String()
	}

	return stockType(v)
}

// source says where a function is written. Inlining renames a closure, and a method value has no file.
type source struct {
	name, file string
	line       int
}

func sourceOf(fn reflect.Value) source {
	if fn.Kind() != reflect.Func || fn.IsNil() {
		return source{}
	}

	f := runtime.FuncForPC(fn.Pointer())
	file, line := f.FileLine(fn.Pointer())

	return source{name: f.Name(), file: file, line: line}
}

// isStock reports whether the function is the named function in the package of a stock Pub/Sub, or a closure inside it.
// It compares folders, because a fork or a vendored copy can be anywhere, and inlining removes a closure's package name.
func (s source) isStock(subscriber reflect.Value, name string) bool {
	known, found := reflect.PointerTo(subscriber.Type()).MethodByName("Subscribe")
	if config := peek.AMQPConfig.Of(subscriber); kindOf(subscriber) == ownSubscriber { // only its configuration is a stock type
		known, found = config.Type().MethodByName("ValidateSubscriber")
	}

	return found && s.isIn(name) && path.Dir(s.file) == path.Dir(sourceOf(known.Func).file)
}

// inWatermill reports whether the function is written in a package of Watermill's own module, such as "message".
func (s source) inWatermill(pkg string) bool {
	root := path.Dir(path.Dir(sourceOf(reflect.ValueOf(message.NewRouter)).file))

	return path.Dir(s.file) == path.Join(root, pkg)
}

func (s source) isIn(name string) bool { return strings.Contains(s.name+".", "."+name+".") }

func (s source) differs(other source) bool {
	if strings.HasSuffix(s.name, "-fm") {
		return s.name != other.name
	}

	return s.file != other.file || s.line != other.line
}

// layer is a subscriber or publisher, or one of its decorators.
type layer struct {
	value reflect.Value
	// optional says that a decorator above has several targets, so this layer may be unused.
	optional bool
	// wrapped says that a decorator above is not Watermill's, so it may change the topic.
	wrapped bool
	// decorates says that this layer has a target.
	decorates bool
}

// layersOf returns outer and each T that it decorates, from the outside in.
func layersOf[T any](outer T) []layer {
	return layer{value: peek.Behind(reflect.ValueOf(outer))}.unwrap(reflect.TypeFor[T](), maxLayers)
}

func (l layer) unwrap(role reflect.Type, depth int) []layer {
	if l.value.Kind() == reflect.Func {
		return []layer{l}
	}
	if l.value.Kind() != reflect.Struct || depth == 0 {
		return nil
	}

	var targets []reflect.Value
	for _, inner := range peek.EveryField(l.value) {
		if inner.Type().Implements(role) && peek.Behind(inner).IsValid() {
			targets = append(targets, peek.Behind(inner))
		}
	}

	l.decorates = len(targets) > 0
	all := []layer{l}
	for _, target := range targets {
		inner := layer{value: target, optional: l.optional || len(targets) > 1, wrapped: l.wrapped || stockType(l.value) == ""}
		all = append(all, inner.unwrap(role, depth-1)...)
	}

	return all
}
