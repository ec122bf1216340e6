package lockservice

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Options are the settings of a [Client]. Each has a default. Those up to TokenFile default to the environment
// variables that lockctl reads, such as LOCKSERVICE_CELL.
type Options struct {
	// Cell lists the addresses of the replicas, such as "https://lock-1:7301".
	Cell []string
	// CellID is the id of the only cell to use. The default is the first cell that serves the client.
	CellID string
	// Authority is the certificate file of the CA that signed the replicas' certificates.
	Authority string
	// Certificate and Key are the files of the client certificate and its key.
	Certificate, Key string
	// Token is a bearer token, and TokenFile is a file that contains one. Renewing a token or certificate does not
	// require a restart.
	Token, TokenFile string
	// Name is shown to operators with the client's locks. The default is the name of the executable.
	Name string
	// Lease is how long the cell keeps the locks of an unresponsive client: one second to one day, by default 12 s.
	Lease time.Duration
	// Timeout is how long a call tries to reach the cell, by default 10 s.
	Timeout time.Duration
	// NoDiscovery restricts the client to the addresses in Cell, such as that of a proxy. The client uses the first
	// that is available.
	NoDiscovery bool
	// NoChannel sends all requests over plain HTTP instead of one WebSocket. Each waiting request then occupies a
	// connection.
	NoChannel bool
	// Logf receives the failures that no call returns, and a line whenever a candidate becomes or stops being the
	// leader. The default is [log.Printf].
	Logf func(format string, arguments ...any)
	// StartInBackground lets the application start during an outage. After a temporary error, Register returns and
	// keeps retrying in the background, and the watches and Follow keep retrying until their first value.
	StartInBackground bool
}

var (
	addressForm = regexp.MustCompile(`^(?i:(https?)://)?(\[[0-9a-fA-F:.]+]|[^\s/?#@:;\[\]\\]+)(?::([0-9]{1,5}))?/?$`)
	cellIDForm  = regexp.MustCompile(`^([0-9a-f]{16})?$`)
	userInURL   = regexp.MustCompile(`[^/]*@`)
	tokenForm   = regexp.MustCompile(`^[!-~]+$`)
)

func orDefault[T comparable](option *T, value T) {
	var unset T
	if *option == unset {
		*option = value
	}
}

func variable(name string) string {
	return strings.TrimSpace(os.Getenv("LOCKSERVICE_" + name))
}

// complete fills in the defaults, and checks the result.
func (o *Options) complete() (err error) {
	if len(o.Cell) == 0 {
		cell := variable("CELL")
		orDefault(&cell, "127.0.0.1:7301,127.0.0.1:7302,127.0.0.1:7303")
		o.Cell = []string{cell}
	}
	if o.Cell, err = addresses(strings.Split(strings.Join(o.Cell, ","), ",")); err != nil {
		return err
	}
	orDefault(&o.CellID, variable("CELL_ID"))
	if o.CellID = strings.ToLower(strings.TrimSpace(o.CellID)); !cellIDForm.MatchString(o.CellID) {
		return fmt.Errorf(
			"%q is not the id of a cell; give the 16 hexadecimal digits that `lockctl status` shows", o.CellID)
	}
	orDefault(&o.Authority, variable("AUTHORITY"))
	if o.Certificate == "" {
		o.Certificate = variable("CERTIFICATE")
		orDefault(&o.Key, variable("KEY"))
	}
	orDefault(&o.Key, strings.TrimSuffix(o.Certificate, filepath.Ext(o.Certificate))+".key")
	if o.Token == "" && o.TokenFile == "" {
		o.Token, o.TokenFile = variable("BEARER_TOKEN"), variable("BEARER_TOKEN_FILE")
	}
	orDefault(&o.Name, filepath.Base(os.Args[0]))
	orDefault(&o.Lease, 12*time.Second)
	orDefault(&o.Timeout, 10*time.Second)
	if o.Logf == nil {
		o.Logf = log.Printf
	}
	if o.Lease < time.Second || o.Lease > 24*time.Hour || o.Timeout < time.Millisecond {
		return errors.New("the lease must be between one second and one day, and the timeout at least a millisecond")
	}
	if strings.HasPrefix(o.Cell[0], "https") {
		if _, err := o.tls(); err != nil {
			return err
		}
	}
	o.Token, err = o.token()
	return err
}

func addresses(texts []string) ([]string, error) {
	var found []string
	schemes := map[string]bool{}
	for _, text := range texts {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		parts := addressForm.FindStringSubmatch(text)
		if parts == nil || parts[1]+parts[3] == "" || !isPort(parts[3]) {
			shown := userInURL.ReplaceAllString(text, "...@")
			return nil, fmt.Errorf("%q is not a replica's address; write it as http://host:port", shown)
		}
		scheme := strings.ToLower(parts[1])
		orDefault(&scheme, "http")
		schemes[scheme] = true
		found = append(found, strings.TrimSuffix(scheme+"://"+parts[2]+":"+parts[3], ":"))
	}
	if len(schemes) != 1 {
		return nil, errors.New("give at least one address of the cell; all addresses must use http, or all https")
	}
	return found, nil
}

func isPort(digits string) bool {
	port, _ := strconv.Atoi(digits)
	return digits == "" || port > 0 && port < 65536
}

func (o *Options) token() (string, error) {
	token, source := o.Token, "the token"
	if o.TokenFile != "" {
		text, err := os.ReadFile(o.TokenFile)
		if err != nil {
			return "", err
		}
		token, source = strings.TrimPrefix(string(text), "\ufeff"), o.TokenFile
	} else if token == "" {
		return "", nil
	}
	if token = strings.TrimSpace(token); !tokenForm.MatchString(token) {
		return "", fmt.Errorf("%s must be one word of visible ASCII characters, as `lockctl token` prints it", source)
	}
	return token, nil
}

func (o *Options) tls() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if o.Authority != "" {
		text, err := os.ReadFile(o.Authority)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s has no certificate; give a PEM file", o.Authority)
		}
	}
	if o.Certificate != "" {
		pair, err := tls.LoadX509KeyPair(o.Certificate, o.Key)
		if err != nil {
			return nil, fmt.Errorf("cannot use %s with the key %s: %w", o.Certificate, o.Key, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
