package lockservice

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Request is a raw HTTP API request.
type Request struct {
	Method string
	// Path begins with /v1, and includes the query.
	Path string
	// Body is sent unchanged if it is a []byte, and as JSON otherwise.
	Body   any
	Header http.Header
	// Wait is the request's waitMs, if it has one.
	Wait time.Duration

	// timeout replaces that of the options.
	timeout time.Duration
	// A poll gets its waitMs from Wait, and does not wait when it is sent again. If it fails before that, its caller pauses.
	isPoll      bool
	isKeepAlive bool
	// ack is the last event that a keep-alive confirms. sent gets the start of the attempt that has the answer.
	ack  int64
	sent *time.Time
	// at is the replica for a trial, which has one attempt and ends at the attempt timeout.
	at *replica
	// A release goes on when Close has ended all other calls.
	isRelease bool
	// limit is that of the wait to which the request belongs, if it has one.
	limit time.Time
}

// A Response is a response from the cell.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// JSON decodes the body into the value that result points to.
func (r *Response) JSON(result any) error {
	return json.Unmarshal(r.Body, result)
}

// More requests wait for their turn, so that load causes no handshakes.
const maxAtOnce = 32

// brief is how long a caller who has no time left still waits for an answer, on a quick line.
const brief = 1800 * time.Millisecond

const firstOverloadPause, maxOverloadPause = time.Second, 5 * time.Second

// turns has an element for each request that is under way.
type turns chan struct{}

// take returns false if the context ends or the time is over first. Otherwise the caller must give the turn back.
func (t turns) take(ctx context.Context, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case t <- struct{}{}:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	return false
}

func (t turns) giveBack() {
	<-t
}

// cell has what all calls of a client share.
type cell struct {
	options  Options
	members  *members
	own      *ownCell
	check    *addressCheck
	detector *failureDetector
	names    names
	// Close first ends serving, and with it all calls but the releases. Then it ends sending.
	serving, sending         context.Context
	stopServing, stopSending context.CancelFunc
	// Keep-alives never wait behind calls.
	calls, keepAlives turns
	// current is the replica at which a call begins.
	current atomic.Pointer[replica]
	// departure is the next one, for which all calls wait.
	departure atomic.Pointer[departure]
	// rejections counts the calls for which the cell was too busy since lastCall.
	rejections  atomic.Int32
	wasAccepted atomic.Bool
	// The last answer to any call but a keep-alive, and the last that needed a leader.
	lastCall, lastProgress instant
	// outage has the number of outage pauses since the cell's last final response, and the end of the latest pause.
	outage struct {
		sync.Mutex
		pauses   atomic.Int32
		pauseEnd time.Time
	}
	lastToken atomic.Pointer[string]
	lastTLS   atomic.Pointer[tls.Config]
}

func newCell(options Options) *cell {
	c := &cell{options: options, own: newOwnCell(options)}
	c.calls, c.keepAlives = make(turns, maxAtOnce), make(turns, maxAtOnce)
	c.lastToken.Store(&options.Token)
	c.sending, c.stopSending = context.WithCancel(context.Background())
	c.serving, c.stopServing = context.WithCancel(c.sending)
	c.members, c.check = newMembers(c), newAddressCheck(c)
	c.detector = &failureDetector{cell: c, suspects: map[*replica]time.Time{}}
	c.current.Store(c.members.usable[0])
	c.departure.Store(&departure{done: make(chan struct{})})
	c.lastProgress.stamp()
	return c
}

// served takes note of a final response. Even an overloaded cell serves keep-alives.
func (c *cell) served(a *attempt) {
	if !c.wasAccepted.Swap(true) {
		go c.members.follow()
	}
	if !a.isKeepAlive {
		c.lastCall.stamp()
		c.rejections.Store(0)
	}
	c.outage.pauses.Store(0)
	c.detector.responded(a)
}

// A departure tells the calls that the client has left for another replica or connection.
type departure struct {
	// done is closed once the other fields are set.
	done    chan struct{}
	later   *departure
	next    *replica
	follows func(waiting *attempt) bool
}

// leave leaves the replica in use for next, which has just responded, so its connection is open. New calls go there. A
// waiting call is sent there too, with its idempotency key, if follows accepts its attempt.
func (c *cell) leave(next *replica, follows func(waiting *attempt) bool) {
	c.current.Store(next)
	later := &departure{done: make(chan struct{})}
	d := c.departure.Swap(later)
	d.later, d.next, d.follows = later, next, follows
	close(d.done)
}

func (c *cell) inOrder() []*replica {
	return c.members.from(c.current.Load())
}

// outagePause is shared by all calls that have failed at every replica, so their retries share one connection. The
// call's own failures count too, because it must back off even if the cell serves other calls.
func (c *cell) outagePause(failures int) time.Duration {
	c.outage.Lock()
	defer c.outage.Unlock()
	now := time.Now()
	if pauses := int(c.outage.pauses.Load()); pauses == 0 || !c.outage.pauseEnd.After(now) {
		if pauses++; pauses < failures {
			pauses = failures
		}
		c.outage.pauses.Store(int32(pauses))
		c.outage.pauseEnd = now.Add(backoff(pauses))
	}
	return c.outage.pauseEnd.Sub(now)
}

// overloadPause doubles with each rejection in a row of any call.
func (c *cell) overloadPause() time.Duration {
	earlier := int(c.rejections.Add(1)) - 1
	if earlier == 0 {
		return 0
	}
	return doubled(firstOverloadPause, maxOverloadPause, earlier)
}

func (c *cell) token() string {
	// The file may be missing or empty while somebody replaces it.
	if token, err := c.options.token(); err == nil {
		c.lastToken.Store(&token)
	}
	return *c.lastToken.Load()
}

func (c *cell) failed(at *replica) {
	c.own.missed(at.address)
	if order := c.members.from(at); len(order) > 1 {
		c.current.CompareAndSwap(at, order[1])
	}
}

func (c *cell) stop() {
	c.stopSending()
	for _, each := range c.members.from(nil) {
		each.transport.CloseIdleConnections()
		each.channels.sendClose()
	}
}

// isTemporary says whether a program that can wait should try again, after this error or one that it wraps.
func (c *cell) isTemporary(err error) bool {
	for _, code := range []string{
		"unavailable", "outcome-unknown", "session-expired", "lock-lost", "sequencer-invalid", "quota-exceeded",
		"storage-full",
	} {
		if errors.Is(err, &Error{Code: code}) {
			return true
		}
	}
	return errors.Is(err, errUnauthenticated) && c.wasAccepted.Load()
}

// answerTime is how long an answer may take.
func (c *cell) answerTime() time.Duration {
	return longer(brief, 3*c.detector.responseTime())
}

// patience is the silence after which a wait calls the cell unavailable. In a busy cell, some answers take much longer than the last.
func (c *cell) patience() time.Duration {
	return longer(brief, 10*c.detector.responseTime())
}

// within cuts a time short for a wait with this limit, if any. A cell that makes progress is only busy or far away.
func (c *cell) within(limit time.Time, left time.Duration) time.Duration {
	if limit.IsZero() {
		return left
	}
	return shorter(left, c.patience()-shorter(since(limit), since(c.lastProgress.get())))
}

// prepare encodes the body, and returns a request for any replica.
func prepare(r Request) (*http.Request, error) {
	if r.isKeepAlive {
		r.Body = map[string]int64{"ack": r.ack, "waitMs": r.Wait.Milliseconds()}
	} else if r.isPoll {
		r.Path += fmt.Sprintf("&waitMs=%d", r.Wait.Milliseconds())
	}
	header := http.Header{}
	for name, values := range r.Header {
		if name = http.CanonicalHeaderKey(name); name != fenceHeader {
			header[name] = values
			continue
		}
		for _, sequencer := range values {
			if earlier := header[name]; earlier != nil && earlier[0] != sequencer {
				return nil, errors.New("lockservice: a write can have only one fence; give one sequencer")
			}
			header.Set(name, sequencer)
		}
	}
	body, isRaw := r.Body.([]byte)
	// A late attempt may read it after the call has returned.
	body = append([]byte(nil), body...)
	if r.Body != nil && !isRaw {
		var err error
		if body, err = json.Marshal(r.Body); err != nil {
			return nil, err
		}
		header.Set("Content-Type", "application/json")
	}
	if !strings.HasPrefix(r.Path, "/") || !isASCII(r.Path, '!') {
		return nil, fmt.Errorf("lockservice: %q is not a path; write it as /v1/..., with percent-encoding", r.Path)
	}
	request, err := http.NewRequest(strings.ToUpper(r.Method), "http://replica"+r.Path, bytes.NewReader(body))
	if err == nil {
		request.Header = header
	}
	return request, err
}

// decode takes the results of a request.
func decode[T any](response *Response, err error) (T, error) {
	var result T
	if err == nil {
		err = response.JSON(&result)
	}
	return result, err
}
