package watermillcheck

// Loss is a set of losses that an application may accept. Package service publishes and documents its values.
type Loss uint8

// The losses.
const (
	LossUnrouted Loss = 1 << iota
	LossOnFailover
	LossOnRestart
	LossAtDeliveryLimit
	LossOfOrder
)

// declarations has, for each loss, the second choice that its refusal offers to a service.
var declarations = map[Loss]string{
	LossUnrouted:        "or, if such events may be lost, add service.LossUnrouted to Config.AllowLoss",
	LossOnFailover:      "or, if they may be lost, add service.LossOnFailover to Config.AllowLoss",
	LossOnRestart:       "or, if they may be lost, add service.LossOnRestart to Config.AllowLoss",
	LossAtDeliveryLimit: "or, if a policy protects the queue, add service.LossAtDeliveryLimit to Config.AllowLoss",
	LossOfOrder:         "or, if only one instance runs at a time, add service.LossOfOrder to Config.AllowLoss",
}

// refuseLoss refuses a setting that causes a loss, unless the application has accepted that loss.
func (r reporter) refuseLoss(loss Loss, reason string) {
	if r.to.allows(loss) {
		return
	}
	if r.to.inService {
		reason += "; " + declarations[loss]
	}

	r.refuse(reason)
}

func (f *findings) allows(loss Loss) bool { return f.allowed&loss != 0 }
