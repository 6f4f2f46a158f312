package archtest

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"testing"
)

var (
	deliveryType    = regexp.MustCompile(`^\*?(inbound\.(Delivery|Arrival|AMQP|Settlement)|broker\.Delivery)$`)
	deliveryReaders = regexp.MustCompile(`^(inbound\.(From|AMQPOf|Hosted)|broker\.DeliveryOf|letter\.ReturnsOf)$`)
)

// A field of type any lets a low package carry a type of a higher one, and the compiler then checks nothing: a reader
// that asserts the wrong type takes the message for one without a delivery.
func TestNoFieldOfTypeAnyCarriesADelivery(t *testing.T) {
	eachProductNode(t, func(file string, node ast.Node) {
		switch n := node.(type) {
		case *ast.StructType:
			for _, field := range n.Fields.List {
				if path.Dir(file) == "internal/core/message/inbound" && types.ExprString(field.Type) == "any" {
					t.Errorf("%s: the field %s has the type any: move its type down to this package", file, field.Names)
				}
			}
		case *ast.TypeAssertExpr:
			_, ofField := n.X.(*ast.SelectorExpr)
			if ofField && n.Type != nil && deliveryType.MatchString(types.ExprString(n.Type)) {
				t.Errorf("%s: %s: give the field that type", file, types.ExprString(n))
			}
		}
	})
}

func TestSettleReadsNoDeliveryFromAContext(t *testing.T) {
	eachProductNode(t, func(file string, node ast.Node) {
		call, ok := node.(*ast.CallExpr)
		if ok && path.Dir(file) == "internal/delivery/settle" && deliveryReaders.MatchString(types.ExprString(call.Fun)) {
			t.Errorf("%s: %s: use the delivery that the caller has passed", file, types.ExprString(call))
		}
	})
}
