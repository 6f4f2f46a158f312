package login

import (
	"bytes"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"os"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// readCertificates returns the certificates of a file, in clean PEM.
func readCertificates(file string) ([]byte, error) {
	blocks, err := readPEM(file)
	if err != nil {
		return nil, err
	}

	var certificates []byte
	for _, block := range blocks {
		if block.Type == "CERTIFICATE" {
			certificates = append(certificates, pem.EncodeToMemory(block)...)
		}
	}
	if certificates == nil {
		return nil, fmt.Errorf("%q has no PEM certificate: name a file with a whole BEGIN CERTIFICATE block", file)
	}

	return certificates, nil
}

// readKey returns the first private key of a file, in clean PEM.
func readKey(file string) ([]byte, error) {
	blocks, err := readPEM(file)
	if err != nil {
		return nil, err
	}

	for _, block := range blocks {
		if block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "" {
			return nil, fmt.Errorf("the key in %q is encrypted: decrypt it with openssl pkey -in FILE -out plain.key", file)
		}
		if strings.HasSuffix(block.Type, "PRIVATE KEY") {
			return pem.EncodeToMemory(block), nil
		}
	}

	return nil, fmt.Errorf("%q has no PEM private key: name a file with a whole BEGIN PRIVATE KEY block", file)
}

// seams repairs what editors and cat leave between lines and files. Package pem would silently skip such a block.
var seams = strings.NewReplacer("\r", "\n", "\ufeff", "\n", "\x1a", "\n", "----------BEGIN", "-----\n-----BEGIN")

func readPEM(file string) ([]*pem.Block, error) {
	saved, err := os.ReadFile(file)
	if err != nil {
		return nil, textfile.HidePath(err)
	}
	if format, command := binaryFormat(saved); format != "" {
		return nil, fmt.Errorf("%q is %s, and not PEM: convert it with %s", file, format, command)
	}

	text, err := textfile.UTF8(saved)
	if err != nil {
		text = saved // the comments between the blocks may have any encoding
	}
	var clean []byte
	for line := range strings.Lines(seams.Replace(string(text))) {
		if trimmed := strings.TrimSpace(line); trimmed != "" {
			clean = append(clean, trimmed+"\n"...)
		}
	}

	var blocks []*pem.Block
	for block, rest := pem.Decode(clean); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}

	return blocks, nil
}

// binaryFormat recognises the other usual formats of keys and certificates, and returns the command that converts them.
func binaryFormat(saved []byte) (format, command string) {
	const (
		magicJKS      = "\xfe\xed\xfe\xed"
		magicJCEKS    = "\xce\xce\xce\xce"
		versionPKCS12 = 3
	)

	if bytes.HasPrefix(saved, []byte(magicJKS)) || bytes.HasPrefix(saved, []byte(magicJCEKS)) {
		return "a Java keystore", "keytool -importkeystore -srckeystore FILE -destkeystore store.p12 " +
			"-deststoretype PKCS12, and then openssl pkcs12 -in store.p12 -nodes -out store.pem"
	}
	if _, err := x509.ParseCertificate(saved); err == nil {
		return "a certificate in DER", "openssl x509 -inform DER -in FILE -out certificate.pem"
	}

	var head struct{ Version int }
	if _, err := asn1.Unmarshal(saved, &head); err != nil {
		return "", ""
	}
	if head.Version == versionPKCS12 {
		return "a PKCS #12 keystore", "openssl pkcs12 -in FILE -nodes -out store.pem"
	}

	return "a key in DER", "openssl pkey -inform DER -in FILE -out plain.key"
}
