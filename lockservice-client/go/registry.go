package lockservice

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

// An Instance is a program that offers a service.
type Instance struct {
	ID       string            `json:"id,omitempty"`
	Address  string            `json:"address"`
	Port     int               `json:"port"`
	Tags     []string          `json:"tags,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty"`
	// Weight is its share of the load, by default 1.
	Weight int `json:"weight,omitempty"`
}

// A Registration is an instance that the client registers again whenever it is gone.
type Registration struct {
	session atomic.Pointer[Session]
	stop    context.CancelFunc
}

// Register keeps an instance registered until you close the result or the client. The context limits only this call.
func (c *Client) Register(ctx context.Context, service string, instance Instance) (*Registration, error) {
	// With the same session name, a restarted program may replace its entry at once.
	name := service + "/" + instance.ID
	path := "/v1/services/" + escape(service) + "/" + escape(instance.ID)
	instance.ID = ""
	r := &Registration{}
	register := func(ctx context.Context) error {
		s, err := c.open(ctx, c.ctx, name, time.Time{})
		if err != nil {
			return err
		}
		if _, err := s.Do(ctx, Request{Method: "PUT", Path: path, Body: instance}); err != nil {
			s.abandon()
			return err
		}
		r.session.Store(s)
		return nil
	}
	if err := register(ctx); err != nil {
		return nil, err
	}
	var wanted context.Context
	wanted, r.stop = context.WithCancel(c.ctx)
	go func() {
		for failures := 0; ; failures++ {
			c.awaitLoss(wanted, r.session.Load(), path)
			r.session.Load().abandon()
			if !sleep(wanted, backoff(failures)) {
				return
			}
			if err := register(wanted); err == nil {
				failures = 0
			} else if wanted.Err() == nil {
				c.cell.options.Logf("lockservice: %s is not registered again yet: %v", name, err)
			}
		}
	}()
	return r, nil
}

// awaitLoss also looks for the entry. No event tells that a twin has replaced it, and has then taken it along.
func (c *Client) awaitLoss(wanted context.Context, s *Session, path string) {
	ctx, cancel := either(wanted, s.ctx)
	defer cancel()
	look := Request{Method: "GET", Path: strings.Replace(path, "/v1/", "/v1/nodes/ls/local/", 1)}
	for sleep(ctx, shorter(c.cell.options.Lease, 10*time.Second)) {
		if _, err := c.Do(ctx, look); errors.Is(err, ErrNotFound) {
			return
		}
	}
}

// Close deregisters the instance. If it returns an error, the client tries on.
func (r *Registration) Close(ctx context.Context) error {
	r.stop()
	return r.session.Load().Close(ctx)
}

// Resolve returns the instances that are up and have all these tags.
func (c *Client) Resolve(ctx context.Context, service string, tags ...string) ([]Instance, error) {
	return instancesIn(c.Do(ctx, Request{Method: "GET", Path: servicePath(service, tags)}))
}

// Follow calls changed with what Resolve returns, now and after each change. It may skip changes, and ends like
// [Client.Watch].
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
