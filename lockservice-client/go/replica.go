package lockservice

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"reflect"
	"strings"
	"sync/atomic"
	"time"
)

// A replica has the connections to one address.
type replica struct {
	cell      *cell
	address   string
	transport *http.Transport
	dials     turns
	// heard is when it has last answered anything.
	heard atomic.Pointer[time.Time]
	// resuming has the TLS session. Go finds one by the host alone, so replicas cannot share a cache.
	resuming atomic.Pointer[tls.Config]
}

// An attempt is one request to one replica. The fields from response on are set when it has ended.
type attempt struct {
	replica *replica
	started time.Time
	cancel  context.CancelFunc
	isSent  atomic.Bool
	// progress is when the last part of the reply has come.
	progress atomic.Pointer[time.Time]

	// A refusal has both a response and an error.
	response *Response
	err      error
}

func stamp(moment *atomic.Pointer[time.Time]) {
	now := time.Now()
	moment.Store(&now)
}

func newReplica(c *cell, address string) *replica {
	r := &replica{cell: c, address: address, dials: make(turns, mostAtOnce)}
	r.transport = &http.Transport{
		DialContext:         r.dial,
		DialTLSContext:      r.dial,
		DisableCompression:  true,
		MaxIdleConnsPerHost: mostWaiting + 2*mostAtOnce,
		IdleConnTimeout:     30 * time.Second,
	}
	stamp(&r.heard)
	return r
}

// attemptContext is the key for the context of an attempt. From Go 1.23 on, dial gets only the values of that.
type attemptContext struct{}

// dial goes on when its request has ended, because the next one can use the connection.
func (r *replica) dial(ctx context.Context, network, address string) (net.Conn, error) {
	asker := ctx.Value(attemptContext{}).(context.Context)
	// Go dials for each request that finds no idle connection, although most get one a moment later.
	// So a further dial waits a little, and is dropped if its request ends meanwhile.
	if r.dials.take(asker, late) {
		defer r.dials.giveBack()
	} else if err := asker.Err(); err != nil {
		return nil, err
	}
	deadline, _ := asker.Deadline()
	dialer := &net.Dialer{Deadline: deadline}
	if !strings.HasPrefix(r.address, "https") {
		return dialer.DialContext(r.cell.sending, network, address)
	}
	// Each connection reads the files again, so that it has a renewed certificate.
	config, err := r.cell.options.tls()
	if err == nil {
		r.cell.lastTLS.Store(config)
	} else if config = r.cell.lastTLS.Load(); config == nil {
		// The files may not match while somebody replaces them, but these have never worked.
		return nil, err
	}
	return (&tls.Dialer{NetDialer: dialer, Config: r.withSession(config)}).DialContext(r.cell.sending, network, address)
}

// withSession resumes only a TLS session that was made with the same certificates.
func (r *replica) withSession(config *tls.Config) *tls.Config {
	last := r.resuming.Load()
	if last != nil && last.RootCAs.Equal(config.RootCAs) && (len(config.Certificates) == 0 ||
		reflect.DeepEqual(last.Certificates[0].Certificate, config.Certificates[0].Certificate)) {
		return last
	}
	config = config.Clone()
	config.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	r.resuming.Store(config)
	return config
}

// send makes the attempt, with a request that it may change.
func (a *attempt) send(request *http.Request) {
	r, ctx := a.replica, request.Context()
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
	r.cell.own.name(request.Header)
	// The file may be missing or empty while somebody replaces it.
	if token, err := r.cell.options.token(); err == nil {
		r.cell.lastToken.Store(&token)
	}
	if token := *r.cell.lastToken.Load(); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	var body []byte
	reply, err := r.transport.RoundTrip(request)
	if err == nil {
		defer reply.Body.Close()
		body, err = io.ReadAll(io.TeeReader(reply.Body, a))
	}
	if a.err = err; err == nil {
		a.answered(&Response{Status: reply.StatusCode, Header: reply.Header, Body: body})
	} else if ctx.Err() == nil && a.isSent.Load() {
		// The idle ones are probably broken too, and each would cost an attempt.
		r.transport.CloseIdleConnections()
	}
}

// Write notes that a part of the reply has come.
func (a *attempt) Write(part []byte) (int, error) {
	stamp(&a.progress)
	return len(part), nil
}

// answered takes the answer of another cell like none.
func (a *attempt) answered(response *Response) {
	r := a.replica
	a.err = judge(response)
	refusal, _ := a.err.(*Error)
	if a.err != nil && refusal == nil {
		return
	}
	stamp(&r.heard)
	if response.Status == http.StatusUnauthorized {
		// The certificate of the connections may have ended. A new one reads the renewed files.
		r.transport.CloseIdleConnections()
	}
	switch refusesID := refusal != nil && refusal.Code == "wrong-cell-id"; {
	case r.cell.own.accepts(r.address, response, refusesID):
		a.response = response
	case refusesID:
		a.isSent.Store(false)
		a.err = fmt.Errorf("%s (%s)", refusal.Detail, refusal.Code)
	default:
		// An attempt from before the client knew an id has run there.
		a.err = fmt.Errorf("the other cell %s has answered", response.Header.Get(cellIDHeader))
	}
}

// judge returns a refusal as an *Error. A proxy may answer by itself, replace the body of an error, or pass on half of
// a reply.
func judge(r *Response) error {
	isJSON := len(r.Body) > 0 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/json")
	if r.Header.Get("Lockservice-Replica") != "" {
		if r.Status < 400 && (!isJSON || json.Valid(r.Body)) {
			return nil
		}
		if refusal := (&Error{Problem: r.Body}); r.Status >= 400 && r.JSON(refusal) == nil && refusal.Code != "" {
			return refusal
		}
	}
	return fmt.Errorf("status %d came from something else than a replica; check http or https", r.Status)
}
