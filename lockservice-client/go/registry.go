package lockservice

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"sync"
	"time"
)

// An Instance is an instance of a service.
type Instance struct {
	ID       string            `json:"id,omitempty"`
	Address  string            `json:"address"`
	Port     int               `json:"port"`
	Tags     []string          `json:"tags,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty"`
	// Weight is its share of the load, by default 1.
	Weight int `json:"weight,omitempty"`
}

// A registration looks for its entry this often.
const checkEvery = 10 * time.Second

// An InstanceOption changes how [Client.RegisterWith] registers an instance.
type InstanceOption func(*entryFields)

// Down registers the instance as down, so that it receives no traffic until [Registration.ReportUp] is called.
func Down(reason string) InstanceOption {
	return func(fields *entryFields) { fields.status = statusOf("down", reason) }
}

// HTTPCheck lets the instance receive traffic only while the cell's requests for this path, such as "/health", succeed.
func HTTPCheck(path string) InstanceOption {
	return Check(map[string]any{"http": path})
}

// Check sets any other health check, with the fields of the HTTP API, such as {"tcp": true, "intervalMs": 1000}.
func Check(check map[string]any) InstanceOption {
	return func(fields *entryFields) { fields.Check = check }
}

type report struct {
	status status
	answer chan error
}

// A Registration is an instance that the client keeps registered, with the last reported status.
type Registration struct {
	client   *Client
	instance instanceName
	entry    *entry
	// wanted ends with the registration or the client.
	wanted   context.Context
	stop     context.CancelFunc
	reported chan struct{}
	// Only keep uses these: the reports that the cell does not have yet, and the code of the last failure in the log.
	unanswered []report
	logged     string

	mutex sync.Mutex
	// reports wait for their turn.
	reports []report
	refusal error
	// answered is closed, and replaced, after each answer of the cell.
	answered chan struct{}
}

// Register keeps an instance registered until you close the result or the client. The context limits only this call.
// With [Options.StartInBackground], its deadline counts as a temporary error.
func (c *Client) Register(ctx context.Context, service string, instance Instance) (*Registration, error) {
	return c.RegisterWith(ctx, service, instance)
}

// RegisterWith is [Client.Register] with options, such as [HTTPCheck].
func (c *Client) RegisterWith(
	ctx context.Context, service string, instance Instance, options ...InstanceOption,
) (*Registration, error) {
	fields := entryFields{Instance: instance}
	for _, option := range options {
		option(&fields)
	}
	e, err := newEntry(c, service, fields)
	if err != nil {
		return nil, err
	}
	r := &Registration{client: c, entry: e, reported: make(chan struct{}, 1), answered: make(chan struct{})}
	r.instance = instanceName{service, instance.ID}
	if err := r.start(ctx); err != nil {
		e.abandon()
		return nil, err
	}
	r.wanted, r.stop = context.WithCancel(c.ctx)
	go r.keep()
	return r, nil
}

func (r *Registration) start(ctx context.Context) error {
	c := r.client
	why := errors.New("an earlier call got no response from the cell")
	if c.ctx.Err() != nil || ctx.Err() != nil || !c.starts.isInOutage() {
		err := r.entry.send(ctx)
		if why = err; err == context.DeadlineExceeded {
			why = ErrUnavailable.because(err)
		}
		if err == nil || c.ctx.Err() != nil || ctx.Err() == context.Canceled || !c.starts.outlasts(r, why) {
			return err
		}
		r.logged = codeOf(why)
	}
	c.cell.options.Logf(
		"lockservice: %s is not registered yet, and the client keeps trying in the background: %v", r.entry.name, why)
	return nil
}

func (r *Registration) keep() {
	defer r.entry.abandon()
	defer r.client.starts.end(r)
	failures := 0
	if !r.entry.hasStarted.Load() {
		failures++
	}
	for r.awaitWork(failures) {
		if err := r.entry.send(r.wanted); err == nil {
			failures, r.logged = 0, ""
			r.client.starts.end(r)
			r.answer(nil)
		} else if failures++; r.wanted.Err() == nil {
			r.failed(err)
		}
	}
}

// awaitWork waits for a report, a loss, or the next look. It returns false after a close.
func (r *Registration) awaitWork(failures int) bool {
	pause := backoff(failures)
	var lost <-chan struct{}
	if failures == 0 {
		pause, lost = shorter(r.client.cell.options.Lease, checkEvery), r.entry.session.Load().kept.Done()
	}
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-lost:
	case <-r.reported:
	case <-r.wanted.Done():
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, each := range r.reports {
		r.unanswered, r.entry.wanted = append(r.unanswered, each), each.status
	}
	r.reports = nil
	return r.wanted.Err() == nil
}

func (r *Registration) failed(err error) {
	c := r.client
	if !r.entry.hasStarted.Load() {
		c.starts.outlasts(r, err)
	}
	if codeOf(err) != r.logged {
		r.logged = codeOf(err)
		c.cell.options.Logf("lockservice: %s could not be registered or updated yet: %v", r.entry.name, err)
	}
	if !c.cell.isTemporary(err) {
		r.answer(err)
		return
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.refusal = nil
}

func (r *Registration) answer(refusal error) {
	for _, each := range r.unanswered {
		each.answer <- refusal
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	close(r.answered)
	r.unanswered, r.refusal, r.answered = nil, refusal, make(chan struct{})
}

func (r *Registration) closed() error {
	return &Error{Code: ErrClosed.Code, Detail: "the registration of " + r.entry.name + " is closed; register again"}
}

// WaitStarted waits until the cell has registered the instance for the first time. It returns [ErrClosed] after a
// close, or the cell's error if the cell rejected the last attempt. The client keeps retrying after a rejection, so you
// can call WaitStarted again.
func (r *Registration) WaitStarted(ctx context.Context) error {
	for {
		r.mutex.Lock()
		refusal, answered := r.refusal, r.answered
		r.mutex.Unlock()
		switch {
		case r.entry.hasStarted.Load():
			return nil
		case r.wanted.Err() != nil:
			return r.closed()
		case refusal != nil:
			return refusal
		case ctx.Err() != nil:
			return ctx.Err()
		}
		select {
		case <-answered:
		case <-r.wanted.Done():
		case <-ctx.Done():
		}
	}
}

// ReportUp reports that the instance should receive traffic. This does not override its check or an operator's drain.
//
// It returns nil when the cell has received the status, [ErrUnavailable] after the client timeout, or the cell's error
// if the cell rejects the status. Even after an error, or if the context is done, the client keeps sending the latest
// status until the cell has it.
func (r *Registration) ReportUp(ctx context.Context) error {
	return r.report(ctx, status{})
}

// ReportDown reports that the instance is unhealthy. See [Registration.ReportUp].
func (r *Registration) ReportDown(ctx context.Context, reason string) error {
	return r.report(ctx, statusOf("down", reason))
}

// Drain reports that the instance is still healthy, but should receive no new requests. See [Registration.ReportUp].
func (r *Registration) Drain(ctx context.Context, reason string) error {
	return r.report(ctx, statusOf("draining", reason))
}

func (r *Registration) report(ctx context.Context, wanted status) error {
	if r.wanted.Err() != nil {
		return r.closed()
	}
	answer := make(chan error, 1)
	r.mutex.Lock()
	r.reports = append(r.reports, report{wanted, answer})
	r.mutex.Unlock()
	notify(r.reported)
	timer := time.NewTimer(r.client.cell.options.Timeout)
	defer timer.Stop()
	select {
	case refusal := <-answer:
		return refusal
	case <-r.wanted.Done():
		return r.closed()
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		late := "the cell has not received the status of " + r.entry.name + " yet; the client keeps sending it"
		return &Error{Code: ErrUnavailable.Code, Detail: late}
	}
}

// Close deregisters the instance. If it returns an error, the client keeps retrying.
func (r *Registration) Close(ctx context.Context) error {
	r.stop()
	if s := r.entry.session.Load(); s != nil {
		return s.Close(ctx)
	}
	return nil
}

// Resolve returns the instances that are up and have all these tags.
func (c *Client) Resolve(ctx context.Context, service string, tags ...string) ([]Instance, error) {
	return instancesIn(c.Do(ctx, Request{Method: "GET", Path: servicePath(service, tags)}))
}

// Follow calls changed with what Resolve returns, now and after each change. It may skip changes, and returns under the
// same conditions as [Client.Watch].
func (c *Client) Follow(ctx context.Context, service string, changed func([]Instance) error, tags ...string) error {
	read := func(_ context.Context, page *Response) ([]Instance, error) { return instancesIn(page, nil) }
	return (&watch[[]Instance]{client: c, path: servicePath(service, tags), read: read}).run(ctx, service, changed)
}

func servicePath(service string, tags []string) string {
	return "/v1/services/" + escape(service) + "?" + strings.ReplaceAll(url.Values{"tag": tags}.Encode(), "+", "%20")
}

func instancesIn(response *Response, err error) ([]Instance, error) {
	found, err := decode[struct{ Instances []Instance }](response, err)
	return found.Instances, err
}
