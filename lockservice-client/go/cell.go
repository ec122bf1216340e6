package lockservice

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	longestAttempt = 3 * time.Second
	// The cell remembers an idempotency key for ten minutes.
	repeatable = 9 * time.Minute
)

// A Request is any request of the HTTP API.
type Request struct {
	Method string
	// Path begins with /v1, and includes the query.
	Path string
	// Body is sent as it is if it is a []byte, and else as JSON.
	Body   any
	Header http.Header
	// Wait is the request's waitMs, if it has one.
	Wait time.Duration

	// timeout replaces that of the options.
	timeout time.Duration
	// once allows one attempt, without an idempotency key.
	once bool
}

// A Response is a reply of the cell.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// JSON decodes the body into the value that result points to.
func (r *Response) JSON(result any) error {
	return json.Unmarshal(r.Body, result)
}

// cell sends requests so that they outlast the failure of a replica, and run only once.
type cell struct {
	options   Options
	transport *http.Transport
	own       *ownCell
	// current is the replica that has answered last.
	current     atomic.Int32
	wasAccepted atomic.Bool
	lastToken   atomic.Pointer[string]
}

func newCell(options Options) *cell {
	c := &cell{options: options, own: newOwnCell(options)}
	c.lastToken.Store(&options.Token)
	c.transport = &http.Transport{
		DialContext: (&net.Dialer{Timeout: longestAttempt}).DialContext,
		// Each connection reads the files again, so that it has a renewed certificate.
		DialTLSContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			config, err := options.tls()
			if err != nil {
				return nil, err
			}
			dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: longestAttempt}, Config: config}
			return dialer.DialContext(ctx, network, address)
		},
		DisableCompression:  true,
		MaxIdleConnsPerHost: 8,
		IdleConnTimeout:     30 * time.Second,
	}
	return c
}

// isTemporary says whether a program that can wait should try again.
func (c *cell) isTemporary(err error) bool {
	var failed *Error
	if !errors.As(err, &failed) {
		return false
	}
	switch failed.Code {
	case "unavailable", "outcome-unknown", "session-expired", "quota-exceeded", "storage-full":
		return true
	}
	return failed.Is(errUnauthenticated) && c.wasAccepted.Load()
}

// prepare encodes the body, and returns a request for any replica.
func prepare(r Request) (*http.Request, error) {
	header := http.Header{}
	for name, values := range r.Header {
		header[http.CanonicalHeaderKey(name)] = values
	}
	body, isRaw := r.Body.([]byte)
	if r.Body != nil && !isRaw {
		var err error
		if body, err = json.Marshal(r.Body); err != nil {
			return nil, err
		}
		header.Set("Content-Type", "application/json")
	}
	if !strings.HasPrefix(r.Path, "/") || !tokenForm.MatchString(r.Path) {
		return nil, fmt.Errorf("lockservice: %q is not a path; write it as /v1/..., with percent-encoding", r.Path)
	}
	request, err := http.NewRequest(strings.ToUpper(r.Method), "http://replica"+r.Path, bytes.NewReader(body))
	if err == nil {
		request.Header = header
	}
	return request, err
}

func (c *cell) do(ctx context.Context, r Request) (*Response, error) {
	started := time.Now()
	request, err := prepare(r)
	if err != nil {
		return nil, err
	}
	isWrite := request.Method != "GET" && request.Method != "HEAD" && !r.once
	mayBeDone := isWrite && request.Header.Get("Idempotency-Key") != ""
	if isWrite && !mayBeDone {
		key := make([]byte, 16)
		if _, err := rand.Read(key); err != nil {
			return nil, err
		}
		request.Header.Set("Idempotency-Key", hex.EncodeToString(key))
	}
	orDefault(&r.timeout, c.options.Timeout)
	total, replicas := shorter(r.timeout+r.Wait, repeatable), len(c.options.Cell)
	if deadline, ok := ctx.Deadline(); ok {
		r.timeout = shorter(r.timeout, time.Until(deadline))
	}
	// A replica that hangs must leave time for another one.
	if replicas > 1 && !r.once {
		r.timeout /= 2
	}
	attempt := shorter(r.timeout, longestAttempt)
	var last error
	for index, failures := c.current.Load(), 1; ctx.Err() == nil; failures++ {
		limit := shorter(attempt+r.Wait, total-since(started))
		response, wasSent, err := c.send(ctx, c.options.Cell[index], request, limit, shorter(attempt, limit))
		refusal, _ := err.(*Error)
		pause, isRejected, isOver := time.Duration(0), false, r.once
		last = err
		switch {
		case err != nil && refusal == nil:
			last = fmt.Errorf("%s: %w", c.options.Cell[index], err)
			mayBeDone = mayBeDone || isWrite && wasSent
			isRejected = errors.As(err, &x509.UnknownAuthorityError{}) || errors.As(err, &x509.HostnameError{})
		case response.Status == http.StatusUnauthorized:
			isRejected = true
			mayBeDone = mayBeDone || isWrite && response.Header.Get("Lockservice-Outcome") != ""
		case err != nil && (refusal.Code == "overloaded" || refusal.Code == "rate-limited"):
			seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
			pause = time.Duration(seconds) * time.Second
		case response.Status >= 500 && response.Status != http.StatusInsufficientStorage:
			mayBeDone = mayBeDone || isWrite
		case err != nil && mayBeDone && isOfOneAttempt(response.Status, refusal.Code):
			isOver = true
		default:
			c.current.Store(index)
			c.wasAccepted.Store(true)
			return response, err
		}
		if ctx.Err() == nil {
			c.own.missed(c.options.Cell[index])
		}
		following := (index + 1) % int32(replicas)
		c.current.CompareAndSwap(index, following)
		index = following
		if failures >= replicas {
			// Credentials that have worked may be renewed in a moment. Others are wrong.
			isOver = isOver || isRejected && !c.wasAccepted.Load()
			pause += c.own.pause(backoff(failures - replicas))
		}
		left := total - since(started)
		if isOver || left < 50*time.Millisecond || !sleep(ctx, shorter(pause, left/2)) || since(started) >= total {
			break
		}
	}
	if ctx.Err() != nil {
		last = ctx.Err()
	}
	if mayBeDone {
		unknown := ErrOutcomeUnknown.because(last)
		unknown.Key = request.Header.Get("Idempotency-Key")
		return nil, unknown
	}
	if errors.Is(last, errUnauthenticated) {
		return nil, last
	}
	return nil, ErrUnavailable.because(last)
}

// isOfOneAttempt says whether an earlier attempt without a reply may have been executed despite this refusal.
func isOfOneAttempt(status int, code string) bool {
	return status == 410 || status == 413 || status == 429 || status == 507 ||
		code == "not-found" || code == "cannot-roll-back" ||
		code == "change-in-progress" || code == "quorum-at-risk" || strings.HasPrefix(code, "replica-")
}

// send makes one attempt. A refusal has both a response and an error.
func (c *cell) send(
	ctx context.Context, address string, template *http.Request, limit, attempt time.Duration,
) (response *Response, wasSent bool, err error) {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var isConnected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { isConnected.Store(true) }}
	request := template.Clone(httptrace.WithClientTrace(limited, trace))
	request.URL.Scheme, request.URL.Host, _ = strings.Cut(address, "://")
	request.Host = request.URL.Host
	request.Body, _ = template.GetBody()
	// With the canonical spelling, the transport would repeat a write by itself, and hide that it may have run.
	if key, ok := request.Header["Idempotency-Key"]; ok {
		delete(request.Header, "Idempotency-Key")
		request.Header[strings.ToLower("Idempotency-Key")] = key
	}
	// A replica without a leader must say so before the attempt times out.
	request.Header.Set("Lockservice-Timeout-Ms", strconv.FormatInt(1+attempt.Abs().Milliseconds()*3/4, 10))
	c.own.name(request.Header)
	// The file may be missing or empty while somebody replaces it.
	if token, err := c.options.token(); err == nil {
		c.lastToken.Store(&token)
	}
	if token := *c.lastToken.Load(); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	reply, err := c.transport.RoundTrip(request)
	if err == nil {
		defer reply.Body.Close()
		response = &Response{Status: reply.StatusCode, Header: reply.Header}
		response.Body, err = io.ReadAll(reply.Body)
	}
	if err == nil {
		return c.answered(address, response)
	}
	if ctx.Err() == nil && isConnected.Load() {
		// The idle ones are probably as dead, and each would cost an attempt.
		c.transport.CloseIdleConnections()
	}
	if limited.Err() != nil {
		// This must not look like the end of the caller's context.
		err = fmt.Errorf("no answer within %v", limit.Round(time.Millisecond))
	}
	return nil, isConnected.Load(), err
}

// answered returns the results of send. The answer of another cell is like none.
func (c *cell) answered(address string, r *Response) (response *Response, wasSent bool, err error) {
	err = judge(r)
	refusal, _ := err.(*Error)
	refusesID := refusal != nil && refusal.Code == "wrong-cell-id"
	switch {
	case err != nil && refusal == nil, c.own.accepts(address, r, refusesID):
		return r, true, err
	case refusesID:
		return nil, false, fmt.Errorf("%s (%s)", refusal.Detail, refusal.Code)
	}
	// An attempt from before the client knew an id has run there.
	return nil, true, fmt.Errorf("the other cell %s has answered", r.Header.Get(cellIDHeader))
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

// decode takes the results of a request.
func decode[T any](response *Response, err error) (T, error) {
	var result T
	if err == nil {
		err = response.JSON(&result)
	}
	return result, err
}
