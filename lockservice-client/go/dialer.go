package lockservice

import (
	"context"
	"crypto/tls"
	"net"
	"net/url"
	"reflect"
	"strings"
	"sync/atomic"
	"time"
)

// A dialer opens connections to one address.
type dialer struct {
	cell *cell
	url  url.URL
	// turn says with which of the host's IP addresses a connection begins.
	turn atomic.Int32
	// resuming has the TLS session. Go finds one by the host alone, so replicas cannot share a cache.
	resuming atomic.Pointer[tls.Config]
}

func newDialer(c *cell, address string) *dialer {
	d := &dialer{cell: c}
	d.url.Scheme, d.url.Host, _ = strings.Cut(address, "://")
	return d
}

// connect tries the host's IP addresses in turn, and is patient only with the last. took is without the lookup.
func (d *dialer) connect(ctx context.Context) (conn net.Conn, took time.Duration, err error) {
	port, first := d.url.Port(), int(d.turn.Load())
	orDefault(&port, d.url.Scheme)
	ips, err := d.cell.names.lookUp(ctx, d.url.Hostname())
	for i := range ips {
		tcp, started := net.Dialer{}, time.Now()
		if i < len(ips)-1 {
			tcp.Timeout = late
		}
		if conn, err = tcp.DialContext(ctx, "tcp", net.JoinHostPort(ips[(first+i)%len(ips)], port)); err == nil {
			return conn, time.Since(started), nil
		}
	}
	if ctx.Err() == nil {
		d.turn.Add(1)
	}
	return nil, 0, err
}

// secure makes the TLS handshake, if the address has TLS. It closes the connection if that fails.
func (d *dialer) secure(ctx context.Context, conn net.Conn) (net.Conn, error) {
	if d.url.Scheme != "https" {
		return conn, nil
	}
	// Each connection reads the files again, so that it has a renewed certificate.
	config, err := d.cell.options.tls()
	if err == nil {
		d.cell.lastTLS.Store(config)
	} else if config = d.cell.lastTLS.Load(); config == nil {
		// The files may not match while somebody replaces them, but these have never worked.
		conn.Close()
		return nil, err
	}
	secured := tls.Client(conn, d.withSession(config))
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secured, nil
}

// withSession resumes only a TLS session that was made with the same certificates.
func (d *dialer) withSession(config *tls.Config) *tls.Config {
	last := d.resuming.Load()
	if last != nil && last.RootCAs.Equal(config.RootCAs) && (len(config.Certificates) == 0 ||
		reflect.DeepEqual(last.Certificates[0].Certificate, config.Certificates[0].Certificate)) {
		return last
	}
	config = config.Clone()
	config.ServerName, config.ClientSessionCache = d.url.Hostname(), tls.NewLRUClientSessionCache(1)
	d.resuming.Store(config)
	return config
}
