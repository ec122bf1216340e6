package lockservice

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	firstCampaignPause = 500 * time.Millisecond
	longestPause       = 30 * time.Second
	// After a leadership of this length, the pauses start short again.
	steady = 10 * time.Second
)

// These fields of the options are only for Elect, and the cell never gets them. Each has the name of its option.
const retryField, advertiseField, tagField = "RetryOnError", "Advertise", "LeaderTag"

var electionFields = []string{retryField, advertiseField, tagField}

// RetryOnError keeps a candidate in the election if its callback fails: the candidate logs the error, gives up
// leadership, backs off and rejoins the queue. Only [Client.Elect] accepts this option.
func RetryOnError() LockOption {
	return func(fields map[string]any) { fields[retryField] = true }
}

// Elect calls lead each time this process becomes the leader. The context of lead is cancelled when the lock may be
// lost or the candidacy terminates, and lead must then return soon. To finish a step first, run the step with
// [Lock.StepContext].
//
// The candidacy terminates when ctx is done, on [Client.Close], or if lead returns while it is still the leader. In the
// last case, Elect returns the result of lead. However, after a temporary client error, or any error with
// [RetryOnError], the candidate gives up leadership, backs off and rejoins the queue.
func (c *Client) Elect(
	ctx context.Context, name string, lead func(context.Context, *Lock) error, options ...LockOption,
) error {
	fields := fieldsOf(options)
	retries := fields[retryField] != nil
	lead, err := c.advertising(fields, lead)
	if err != nil {
		return err
	}
	for _, each := range electionFields {
		delete(fields, each)
	}
	wanted, cancel := either(ctx, c.ctx)
	defer cancel()
	for nextPause := firstCampaignPause; ; {
		lock, err := c.acquire(ctx, name, fields, campaigns)
		if err != nil {
			return err
		}
		led, stillLed, err := c.serveTerm(ctx, name, lock, lead)
		if led >= steady {
			nextPause = firstCampaignPause
		}
		var pause time.Duration
		switch {
		case !stillLed && lock.loss() == "":
			// A leader that steps down immediately must not flood the cell.
			pause = firstCampaignPause
		case !stillLed:
		case err == nil || ctx.Err() != nil:
			return err
		case c.cell.isTemporary(err):
			pause = firstCampaignPause
		case retries && !errors.As(err, &unadvertised{}):
			pause, nextPause = nextPause, shorter(2*nextPause, longestPause)
		default:
			return err
		}
		if err != nil && (stillLed || !errors.Is(err, context.Canceled)) {
			c.cell.options.Logf("lockservice: the former leader of %s has failed: %v", name, err)
		}
		sleep(wanted, pause/2+upTo(pause/2))
	}
}

// serveTerm runs the work and releases the lock. It logs the beginning and the end of the leadership, each once.
func (c *Client) serveTerm(
	ctx context.Context, name string, lock *Lock, lead func(context.Context, *Lock) error,
) (led time.Duration, stillLed bool, err error) {
	// The caller's context may have ended, and the next leader should not have to wait for the lease.
	defer func() {
		if lock.loss() == "" {
			_ = lock.session.Close(context.Background())
		} else {
			// The cell is probably away, so a wait would only delay the program's exit.
			lock.session.abandon()
		}
	}()
	began, logf := time.Now(), c.cell.options.Logf
	logf("lockservice: leads %s with token %d", name, lock.Token)
	var logged sync.Once
	logEnd := func(why string) { logged.Do(func() { logf("lockservice: no longer leads %s: %s", name, why) }) }
	lock.session.mutex.Lock()
	lock.session.logLoss = logEnd
	lock.session.mutex.Unlock()

	_, err = lock.run(ctx, func(working context.Context, _ *Lock) error {
		go func() {
			<-working.Done()
			// The other half of the time is for the last write.
			if c.ctx.Err() == nil {
				sleep(lock.StepContext(), c.cell.options.Timeout/2)
			} else {
				<-c.sparing.Done()
			}
			lock.session.endStep()
		}()
		return lead(working, lock)
	})
	switch stillLed = c.confirms(ctx, lock); {
	case lock.loss() != "":
		logEnd(lock.loss())
	case c.ctx.Err() != nil:
		logEnd("the client is closed")
	case ctx.Err() != nil:
		logEnd("it has left the election")
	case !stillLed && !lock.session.hasEnded.Load():
		logEnd("the leader has stepped down")
	case err != nil:
		logEnd("its callback has failed")
	default:
		logEnd("its callback has returned")
	}
	return since(began), stillLed, err
}

// confirms asks the cell, because the work can learn of a loss first. Without an answer, the lease decides.
func (c *Client) confirms(ctx context.Context, lock *Lock) bool {
	if lock.Held() {
		body := map[string]string{"sequencer": lock.Sequencer}
		check := Request{Method: "POST", Path: "/v1/sequencers/check", Body: body, timeout: brief}
		if grant, err := decode[struct{ Valid bool }](c.Do(ctx, check)); err == nil && !grant.Valid {
			lock.session.loseNow(revoked)
		}
	}
	return lock.Held()
}

// A Leader is the leader of an election.
type Leader struct {
	Client, Note string
	Token        int64
}

// Leader returns the current leader of an election, or nil if there is none.
func (c *Client) Leader(ctx context.Context, name string) (*Leader, error) {
	path, err := pathOf("locks", name)
	if err != nil {
		return nil, err
	}
	lock, err := decode[struct{ Holders []*Leader }](c.Do(ctx, Request{Method: "GET", Path: path + "?entries=1"}))
	if len(lock.Holders) > 0 {
		return lock.Holders[0], nil
	}
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return nil, err
}

// WatchLeader calls changed with what Leader returns, now and after each change. It may skip changes, and returns under
// the same conditions as [Client.Watch].
func (c *Client) WatchLeader(ctx context.Context, name string, changed func(*Leader) error) error {
	if _, err := pathOf("locks", name); err != nil {
		return err
	}
	read := func(ctx context.Context, _ *Response) (*Leader, error) { return c.Leader(ctx, name) }
	return (&watch[*Leader]{client: c, path: "/v1/events?name=" + escape(name), read: read}).run(ctx, name, changed)
}
