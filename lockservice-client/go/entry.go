package lockservice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

const longestReason = 256

// A status has the fields of a report. An instance that is up has neither.
type status struct {
	Status string `json:"status,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// statusOf makes any reason fit. If the cell refused the report of a failure, the instance would keep getting traffic.
func statusOf(name, reason string) status {
	return status{name, cut(reason, longestReason)}
}

// entryFields is the body of a registration.
type entryFields struct {
	Instance
	status
	Check any `json:"check,omitempty"`
}

// An entry is that of an instance in the cell. It sends one request at a time, so that an old status cannot overwrite
// a newer one. Other goroutines use only name, session and hasStarted.
type entry struct {
	client     *Client
	name, path string
	fields     entryFields
	wanted     status
	hasStarted atomic.Bool
	session    atomic.Pointer[Session]
	stored     *status
	isReplaced bool
	// unknown is the status of a request whose outcome is unknown, and key its key.
	unknown status
	key     string
}

func instancePath(service, id string) string {
	return "/v1/services/" + escape(service) + "/" + escape(id)
}

func newEntry(c *Client, service string, fields entryFields) (*entry, error) {
	// With the same session name, a restarted program may replace its entry at once.
	e := &entry{client: c, name: service + "/" + fields.ID, wanted: fields.status}
	e.path = instancePath(service, fields.ID)
	fields.ID = ""
	// Bad input must fail here, and not in the background. The copy also shares nothing with the program.
	text, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("lockservice: the check of %s is not JSON: %w", e.name, err)
	}
	return e, json.Unmarshal(text, &e.fields)
}

// send returns nil when the cell has the wanted status, as far as the client knows.
func (e *entry) send(ctx context.Context) (err error) {
	s := e.session.Load()
	if s == nil || s.hasEnded.Load() {
		if s != nil {
			// The old session may still own the entry. Once it has ended, its requests can no longer take effect.
			s.abandon()
			awaitAll([]*Session{s}, brief, func(old *Session) chan struct{} { return old.deleted })
		}
		e.stored, e.key = nil, ""
		if s, err = e.client.open(ctx, e.client.ctx, e.name, time.Time{}); err != nil {
			return err
		}
		e.session.Store(s)
	}
	if e.key != "" {
		err = e.put(ctx, s, e.unknown)
	}
	if err == nil && (!e.isOutdated() || e.isReplaced) {
		err = e.checkOwner(ctx, s)
	}
	if err == nil && e.isOutdated() {
		err = e.put(ctx, s, e.wanted)
	}
	return err
}

func (e *entry) isOutdated() bool {
	return e.stored == nil || *e.stored != e.wanted
}

// checkOwner is needed because no event tells that a twin has replaced the entry, or has then taken it along.
func (e *entry) checkOwner(ctx context.Context, s *Session) error {
	get := Request{Method: "GET", Path: strings.Replace(e.path, "/v1/", "/v1/nodes/ls/local/", 1)}
	node, err := decode[struct{ Owner string }](e.client.Do(ctx, get))
	switch {
	case errors.Is(err, ErrNotFound):
		e.stored = nil
	case err == nil && node.Owner != s.ID:
		return e.replaced()
	case e.isOutdated() && e.client.cell.isTemporary(err):
		return err
	}
	return nil
}

// replaced makes the client only read the entry until it is missing.
func (e *entry) replaced() error {
	e.stored, e.key, e.isReplaced = nil, "", true
	detail := "another process has replaced " + e.name + "; give each process its own id"
	return &Error{Code: errNodeExists.Code, Detail: detail}
}

func (e *entry) put(ctx context.Context, s *Session, sent status) error {
	fields, header := e.fields, http.Header{}
	if fields.status = sent; e.key != "" {
		Repeating(e.key)(header)
	}
	if e.hasStarted.Load() {
		// Only a new process may replace an entry, so that an old one never takes it back from its successor.
		header.Set("Lockservice-Replace", "false")
	}
	_, err := s.Do(ctx, Request{Method: "PUT", Path: e.path, Body: fields, Header: header})
	var failed *Error
	switch {
	case err == nil:
		e.stored, e.key, e.isReplaced = &sent, "", false
		e.hasStarted.Store(true)
	case errors.As(err, &failed) && failed.Is(ErrOutcomeUnknown):
		e.unknown, e.key = sent, failed.Key
	case errors.Is(err, ErrSessionExpired):
		s.abandon()
	case errors.Is(err, errNodeExists) && e.hasStarted.Load():
		return e.replaced()
	case !errors.Is(err, ErrUnavailable):
		e.key = ""
	}
	return err
}

// abandon deregisters the instance in the background.
func (e *entry) abandon() {
	if s := e.session.Load(); s != nil {
		s.abandon()
	}
}
