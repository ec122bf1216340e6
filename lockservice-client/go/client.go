// Package lockservice has locks, leader election, service registration and small files in a lockservice cell.
//
//	client, err := lockservice.New(lockservice.Options{})
//	...
//	defer client.Close()
//	err = client.WithLock(ctx, "/ls/local/app/nightly", func(ctx context.Context, lock *lockservice.Lock) error {
//		return work(ctx, lock.Token)
//	})
package lockservice

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
)

// A Client is the way to a cell, for any number of goroutines.
type Client struct {
	cell *cell
	ctx  context.Context
	stop context.CancelFunc
	// sessions has each *Session that the cell may still have.
	sessions sync.Map
	// waiting counts the sessions outside a queue whose keep-alive waits at the cell.
	waiting atomic.Int32
}

// New checks the options. The client connects at its first call.
func New(options Options) (*Client, error) {
	if err := options.complete(); err != nil {
		return nil, fmt.Errorf("lockservice: %w", err)
	}
	c := &Client{cell: newCell(options)}
	c.ctx, c.stop = context.WithCancel(context.Background())
	return c, nil
}

// Do sends any request of the HTTP API, with retries.
func (c *Client) Do(ctx context.Context, r Request) (*Response, error) {
	if c.ctx.Err() != nil {
		return nil, ErrClosed
	}
	response, err := c.cell.do(ctx, r)
	if err != nil {
		return nil, err
	}
	return response, nil
}

// Close ends all locks, candidacies, registrations and watches, and waits for that up to the timeout.
//
// The work of WithLock or Elect is told as at a loss, and keeps its lock until it returns. So it must not wait for
// Close. A lock from Lock or TryLock is released at once, so stop its work first.
func (c *Client) Close() error {
	c.stop()
	defer c.cell.closeIdle()
	var open []*Session
	c.sessions.Range(func(each, _ any) bool {
		s := each.(*Session)
		open = append(open, s)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if !s.hasWork {
			s.abandon()
		}
		return true
	})
	ctx, cancel := context.WithTimeout(context.Background(), c.cell.options.Timeout)
	defer cancel()
	for _, s := range open {
		select {
		case <-s.deleted:
		case <-ctx.Done():
			// If the work does not stop, the lease runs out.
			for _, each := range open {
				each.stopKeeping()
			}
			return ErrOutcomeUnknown.because(fmt.Errorf("session %s is not closed yet", s.ID))
		}
	}
	return nil
}

func escape(text string) string {
	return strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
}

func pathOf(route, name string) (string, error) {
	if !strings.HasPrefix(name, "/ls/") {
		return "", fmt.Errorf("lockservice: %q is not a name in a cell; write it as /ls/local/app/name", name)
	}
	return "/v1/" + route + strings.ReplaceAll(escape(name), "%2F", "/"), nil
}
