package lockservice

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"
)

// A connection without requests is closed after this time.
const idleTime = 30 * time.Second

// A replica has the connections to one address. That may be a proxy with several replicas behind it.
type replica struct {
	cell      *cell
	address   string
	dialer    *dialer
	channels  *channels
	transport *http.Transport
	dials     turns
	// heard is when it has last served a call other than a stale read, and servedStart when that attempt began.
	heard, servedStart instant
	// rank is its place in this client's own order of the voters. seemedFar counts the latest measurements in a row.
	rank      uint32
	seemedFar atomic.Int32
}

func newReplica(c *cell, address string) *replica {
	r := &replica{cell: c, address: address, dialer: newDialer(c, address), dials: make(turns, maxAtOnce)}
	r.channels = &channels{dialer: r.dialer, onDrain: func(old *channel) { c.members.leaveDraining(r, old) }}
	r.rank = binary.BigEndian.Uint32(randomBytes(4))
	r.transport = &http.Transport{
		DialContext:         r.dial,
		DialTLSContext:      r.dial,
		DisableCompression:  true,
		MaxIdleConnsPerHost: maxWaiting + 2*maxAtOnce,
		IdleConnTimeout:     idleTime,
	}
	return r
}

func (r *replica) served(a *attempt) {
	if !a.isStale {
		r.heard.stamp()
		r.servedStart.set(a.started)
		r.channels.confirm(a.channel.Load())
	}
}

// isConnecting reports whether a new connection has not opened yet, even if a was sent on an older connection.
func (r *replica) isConnecting(a *attempt) bool {
	return !a.isSent.Load() || r.channels.isOpening()
}

// reconnect lets further attempts use new connections.
func (r *replica) reconnect(isUrgent bool) {
	r.dialer.turn.Add(1)
	r.transport.CloseIdleConnections()
	r.channels.reconnect(isUrgent)
}

// exchange uses plain HTTP for what no channel can carry.
func (r *replica) exchange(a *attempt, request *http.Request) (*Response, error) {
	token := r.cell.token()
	if !r.cell.options.NoChannel && suitsChannel(request) {
		if response, err := r.channels.exchange(a, request, token); err != errNeedsHTTP {
			return response, err
		}
		a.channel.Store(nil)
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := r.byHTTP(a, request)
	if err != nil && request.Context().Err() == nil && a.isSent.Load() {
		// The idle ones are probably broken too, and each would cost an attempt.
		r.transport.CloseIdleConnections()
	}
	return response, err
}

func (r *replica) byHTTP(a *attempt, request *http.Request) (*Response, error) {
	ctx := context.WithValue(request.Context(), attemptContext{}, request.Context())
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { a.isSent.Store(true) }}
	request = request.WithContext(httptrace.WithClientTrace(ctx, trace))
	request.URL.Scheme, request.URL.Host, _ = strings.Cut(r.address, "://")
	request.Host = request.URL.Host
	request.Body, _ = request.GetBody()
	// With the canonical spelling, the transport would repeat a write by itself, and hide that it may have run.
	if key, ok := request.Header["Idempotency-Key"]; ok {
		delete(request.Header, "Idempotency-Key")
		request.Header[strings.ToLower("Idempotency-Key")] = key
	}
	reply, err := r.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	body, err := io.ReadAll(io.TeeReader(reply.Body, a))
	return &Response{Status: reply.StatusCode, Header: reply.Header, Body: body}, err
}

// attemptContext is the key for the context of an attempt. From Go 1.23 on, dial gets only the values of that.
type attemptContext struct{}

// dial goes on when its request has ended, because the next one can use the connection.
func (r *replica) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	asker := ctx.Value(attemptContext{}).(context.Context)
	// Go dials for each request that finds no idle connection, although most get one a moment later.
	// So a further dial waits a little, and is dropped if its request ends meanwhile.
	if r.dials.take(asker, late) {
		defer r.dials.giveBack()
	} else if err := asker.Err(); err != nil {
		return nil, err
	}
	deadline, _ := asker.Deadline()
	limited, cancel := context.WithDeadline(r.cell.sending, deadline)
	defer cancel()
	conn, _, err := r.dialer.connect(limited)
	if err != nil {
		return nil, err
	}
	return r.dialer.secure(limited, conn)
}
