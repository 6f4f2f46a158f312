package jms

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
)

// value is a body or a property. In JSON it is a typedValue.
type value struct{ any }

// typedValue has the simple name of a Java class, and one of the other fields.
type typedValue struct {
	Class string
	Text  string           `json:",omitempty"`
	Map   map[string]value `json:",omitempty"`
	List  []value          `json:",omitempty"`
}

// scalars are the Java classes of the Go types that fmt can print for Java.
var scalars = map[string]string{
	"<nil>": "null", "string": "String", "bool": "Boolean", "float32": "Float", "float64": "Double",
	"int": "Integer", "int32": "Integer", "int64": "Long", "int16": "Short", "int8": "Byte",
}

func (v value) MarshalJSON() ([]byte, error) {
	var typed typedValue
	switch x := v.any.(type) {
	case Char:
		typed = typedValue{Class: "Character", Text: string(x)}
	case Order:
		typed = typedValue{Class: "Order", Text: x.ID}
	case []byte:
		typed = typedValue{Class: "byte[]", Text: base64.StdEncoding.EncodeToString(x)}
	case map[string]any:
		typed = typedValue{Class: "Map", Map: map[string]value{}}
		for name, entry := range x {
			typed.Map[name] = value{entry}
		}
	case []any:
		typed.Class = "List"
		for _, item := range x {
			typed.List = append(typed.List, value{item})
		}
	default:
		typed = typedValue{Class: scalars[fmt.Sprintf("%T", x)], Text: fmt.Sprint(x)}
		if typed.Class == "" {
			return nil, fmt.Errorf("a %T has no Java type", x)
		}
	}
	return json.Marshal(typed) //nolint:musttag // Client.java uses the names of the fields
}

func (v *value) UnmarshalJSON(data []byte) (err error) {
	var typed typedValue
	if err := json.Unmarshal(data, &typed); err != nil { //nolint:musttag // Client.java uses the names of the fields
		return err
	}
	v.any, err = typed.decode()
	return err
}

func (t typedValue) decode() (any, error) {
	switch t.Class {
	case "null":
		return nil, nil
	case "String":
		return t.Text, nil
	case "Boolean":
		return strconv.ParseBool(t.Text)
	case "Integer":
		return strconv.Atoi(t.Text)
	case "Long":
		return strconv.ParseInt(t.Text, 10, 64)
	case "Short":
		n, err := strconv.ParseInt(t.Text, 10, 16)
		return int16(n), err
	case "Byte":
		n, err := strconv.ParseInt(t.Text, 10, 8)
		return int8(n), err
	case "Float":
		f, err := strconv.ParseFloat(t.Text, 32)
		return float32(f), err
	case "Double":
		return strconv.ParseFloat(t.Text, 64)
	case "Character":
		return Char([]rune(t.Text)[0]), nil
	case "Order":
		return Order{ID: t.Text}, nil
	case "byte[]":
		return base64.StdEncoding.DecodeString(t.Text)
	case "Map":
		entries := map[string]any{}
		for name, entry := range t.Map {
			entries[name] = entry.any
		}
		return entries, nil
	case "List":
		items := []any{}
		for _, item := range t.List {
			items = append(items, item.any)
		}
		return items, nil
	}
	return nil, fmt.Errorf("a Java %s has no Go type", t.Class)
}
