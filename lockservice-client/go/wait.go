package lockservice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

type patience int

const (
	tries patience = iota
	waits
	// From here on, the client knows when the work under the lock ends.
	works
	// A candidate also waits for a cell that it has never reached.
	campaigns
)

// A wait asks for one lock, in as many sessions as that takes.
type wait struct {
	client  *Client
	name    string
	put     Request
	how     patience
	maxHold time.Duration
	session *Session
	// admitted ends when Close refuses this wait.
	admitted context.Context
	// isTaken says that the cell has answered the last request with a place in the queue.
	isTaken bool
	// refusal is the cell's last answer, if the wait has gone on after it.
	refusal *Error
}

func checkLockFields(fields map[string]any) error {
	for _, option := range electionFields {
		if fields[option] != nil {
			return fmt.Errorf("lockservice: %s is only for Elect; leave it out for a lock", option)
		}
	}
	if maxHold, isLimited := fields[maxHoldField].(time.Duration); isLimited && maxHold <= 0 {
		return fmt.Errorf("lockservice: MaxHold must be more than 0, not %v", maxHold)
	}
	return nil
}

func (c *Client) acquire(ctx context.Context, name string, fields map[string]any, how patience) (*Lock, error) {
	path, err := pathOf("locks", name)
	if err != nil {
		return nil, err
	}
	if err := checkLockFields(fields); err != nil {
		return nil, err
	}
	maxHold, _ := fields[maxHoldField].(time.Duration)
	body := map[string]any{}
	for field, value := range fields {
		if field != maxHoldField {
			body[field] = value
		}
	}
	w := &wait{client: c, name: name, put: Request{Method: "PUT", Path: path, Body: body}, how: how, maxHold: maxHold}
	if w.admitted = c.ctx; how != campaigns {
		w.admitted = c.admission(ctx)
	}
	if how == tries {
		w.put.limit = time.Now()
	} else {
		// The queue entry stays after the request, and a keep-alive brings the news of the grant.
		body["waitMs"], body["keepPlace"] = 1, true
	}
	wanted, cancel := either(ctx, w.admitted)
	defer cancel()
	lock, err := w.run(wanted)
	if err != nil {
		w.leave()
		return nil, w.failure(ctx, err)
	}
	return lock, nil
}

func (w *wait) run(ctx context.Context) (*Lock, error) {
	cell := w.client.cell
	for failures := 0; ; failures++ {
		lock, err := w.ask(ctx)
		mayWait := w.how == campaigns || w.how != tries && cell.wasAccepted.Load()
		// The node is missing only if somebody has deleted it during the request.
		passes := err != nil && (cell.isTemporary(err) || errors.Is(err, ErrNotFound))
		if !mayWait || !passes || ctx.Err() != nil || w.admitted.Err() != nil {
			return lock, err
		}
		if errors.Is(err, ErrSessionExpired) {
			w.leave()
		}
		if !errors.As(err, &w.refusal) || w.refusal.Problem == nil {
			w.refusal = nil
		}
		cell.options.Logf("lockservice: still waiting for %s: %v", w.name, err)
		sleep(ctx, backoff(failures))
	}
}

func (w *wait) ask(ctx context.Context) (_ *Lock, err error) {
	if w.session == nil {
		if w.session, err = w.client.open(ctx, w.admitted, w.client.cell.options.Name, w.put.limit); err != nil {
			return nil, err
		}
	}
	for s := w.session; ; {
		response, err := s.Do(ctx, w.put)
		if w.isTaken = err == nil && response.Status == http.StatusAccepted; err != nil {
			return nil, err
		}
		w.refusal = nil
		if s.isQueued.Store(w.isTaken); !w.isTaken {
			lock := &Lock{session: s, isLeader: w.how == campaigns}
			lock.told.Context, lock.step.Context = s.ctx, s.step
			if err := response.JSON(lock); err != nil {
				return nil, err
			}
			s.lockName, s.enclosing = w.name, w.client.enclosing(ctx)
			if err := s.rely(ctx, w.how >= works, w.put.limit); err != nil {
				return nil, err
			}
			if lock.isLeader {
				// A candidate asks the cell itself whether it is still the leader.
				s.hold("", w.maxHold)
			} else {
				s.hold(lock.Sequencer, w.maxHold)
			}
			return lock, nil
		}
		notify(s.queued)
		if w.stayInQueue(ctx); ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
}

// stayInQueue also ends shortly before the deadline, so that one more request tells a taken lock from an outage.
func (w *wait) stayInQueue(ctx context.Context) {
	if deadline, ok := ctx.Deadline(); ok {
		if early := time.Until(deadline) - w.client.cell.answerTime(); early > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, early)
			defer cancel()
		}
	}
	select {
	case <-w.session.granted:
	case <-w.session.kept.Done():
	case <-ctx.Done():
	}
}

func (w *wait) leave() {
	if w.session != nil {
		w.session.abandon()
		w.session = nil
	}
}

// failure makes the caller's error from the last one.
func (w *wait) failure(ctx context.Context, err error) error {
	// Close ends the step of a leader together with its wait.
	if w.admitted.Err() != nil && (ctx.Err() == nil || w.admitted == w.client.sparing) {
		return ErrClosed
	}
	isUnanswered := err == context.DeadlineExceeded && !w.isTaken && w.how != campaigns
	if isUnanswered || errors.Is(err, ErrSessionExpired) {
		err = ErrUnavailable.because(err)
	}
	if w.refusal != nil && ctx.Err() != nil {
		// The end of the context alone would hide why the wait was in vain.
		return fmt.Errorf("%w; the cell had rejected the request: %s", withoutEffect(err), w.refusal.Error())
	}
	return advised(withoutEffect(err), ErrLockHeld, "wait for it with Lock, or try again later")
}
