package activemq

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// element is one of the XML in which ActiveMQ writes a MapMessage. Its JSON form would turn the string "007" into 7.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Text       string     `xml:",chardata"`
	Children   []element  `xml:",any"`
}

// mapToJSON returns a MapMessage as a JSON object with sorted names. Byte arrays are in base64.
func mapToJSON(text []byte) ([]byte, error) {
	var root element
	if err := xml.Unmarshal(text, &root); err != nil { //nolint:musttag // XMLName takes any name
		return nil, fmt.Errorf("read a MapMessage: %w", err)
	}

	value, err := root.value()
	if err != nil {
		return nil, fmt.Errorf("read a MapMessage: %w", err)
	}

	payload, err := jmsmeta.JSON(value)
	if err != nil { // such as NaN
		return nil, fmt.Errorf("write a MapMessage as JSON: %w", err)
	}

	return payload, nil
}

// value returns what encoding/json writes for the element.
func (e element) value() (any, error) {
	if len(e.Attributes) > 0 {
		return nil, fmt.Errorf("<%.40s> has the attribute %.40q", e.XMLName.Local, e.Attributes[0].Name.Local)
	}

	switch e.XMLName.Local {
	case "null":
		return nil, nil
	case "string", "char":
		return e.Text, nil
	case "boolean":
		return e.Text == "true", nil
	case "byte", "short", "int", "long", "float", "double":
		return json.Number(e.Text), nil
	case "byte-array":
		return base64.StdEncoding.DecodeString(strings.TrimSpace(e.Text))
	case "list":
		return e.list()
	case "map":
		return e.object()
	}

	return nil, fmt.Errorf("a value has the type %.40q", e.XMLName.Local)
}

func (e element) list() (list []any, err error) {
	list = make([]any, len(e.Children))
	for i, child := range e.Children {
		if list[i], err = child.value(); err != nil {
			return nil, err
		}
	}

	return list, nil
}

func (e element) object() (object map[string]any, err error) {
	object = make(map[string]any, len(e.Children))
	for _, entry := range e.Children {
		if len(entry.Children) != 2 || entry.Children[0].XMLName.Local != "string" {
			return nil, fmt.Errorf("<%.40s> is not a name and a value", entry.XMLName.Local)
		}
		if object[entry.Children[0].Text], err = entry.Children[1].value(); err != nil {
			return nil, err
		}
	}

	return object, nil
}
