package endpoint

import (
	"encoding/binary"
	"strings"
)

// grpcServerErrors names the gRPC codes that stand for a 5xx. All others but 0 stand for a 4xx.
var grpcServerErrors = map[string]string{
	"2": "UNKNOWN", "4": "DEADLINE_EXCEEDED", "12": "UNIMPLEMENTED", "13": "INTERNAL", "14": "UNAVAILABLE",
	"15": "DATA_LOSS",
}

// grpcStatus returns the code in the header, the trailer, or the last frame of gRPC-Web. It is "" if there is none.
func (r *response) grpcStatus() string {
	const name, frameHeader, trailerFrame = "grpc-status", 5, 0x80

	code := r.edits.value(name)
	if code != "" || !strings.HasPrefix(r.edits.value("Content-Type"), "application/grpc-web") {
		return code
	}

	for rest := r.body; len(rest) >= frameHeader; {
		end := min(frameHeader+int64(binary.BigEndian.Uint32(rest[1:])), int64(len(rest)))
		if rest[0] == trailerFrame {
			for line := range strings.Lines(string(rest[frameHeader:end])) {
				if field, value, _ := strings.Cut(line, ":"); strings.EqualFold(field, name) {
					return strings.TrimSpace(value)
				}
			}
		}
		rest = rest[end:]
	}

	return ""
}
