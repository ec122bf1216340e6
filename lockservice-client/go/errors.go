package lockservice

import (
	"errors"
	"strings"
)

// An Error reports that the cell rejected a call or did not respond to it. Compare it with [errors.Is].
type Error struct {
	// Code is a problem code of the cell or the client.
	Code string `json:"code"`
	// Detail is a human-readable description of the error.
	Detail string `json:"detail"`
	// Problem is the JSON that the cell sent, with all its fields.
	Problem []byte `json:"-"`
	// Key is the idempotency key of a write whose outcome is unknown.
	Key string `json:"-"`

	cause error
}

// The errors that applications usually handle. For any other code, compare with &Error{Code: code}.
var (
	// ErrUnavailable means that the cell did not respond in time, and that the call had no effect.
	ErrUnavailable = &Error{Code: "unavailable", Detail: "the cell did not execute the request"}
	// ErrOutcomeUnknown means that a write may have been executed. To find out, retry it within a few minutes with the
	// error's Key.
	ErrOutcomeUnknown = &Error{Code: "outcome-unknown", Detail: "the write may have been executed"}
	// ErrLockHeld means that another holder has the lock, or that its lock-delay has not expired.
	ErrLockHeld = &Error{Code: "lock-held", Detail: "the lock is held by another session"}
	// ErrLockLost means that a lock was lost while it was held, so others may have held it in the meantime. It also
	// means that [Client.Close] may have cut the callback of [Client.WithLock] short.
	ErrLockLost = &Error{Code: "lock-lost", Detail: "the lock was lost while it was held"}
	// ErrNotFound means that no file or directory has this name.
	ErrNotFound = &Error{Code: "no-such-node", Detail: "no node has this name"}
	// ErrVersionMismatch means that a file's version is not the one that a write required.
	ErrVersionMismatch = &Error{Code: "generation-mismatch", Detail: "the file has a different version"}
	// ErrSessionExpired means that a session has expired or was closed.
	ErrSessionExpired = &Error{Code: "session-expired", Detail: "the session is lost or closed"}
	// ErrTickFailed means that all attempts to complete a tick of a job have failed.
	ErrTickFailed = &Error{Code: "tick-failed", Detail: "all attempts of the tick have failed"}
	// ErrTickSuperseded means that a later tick of the job has begun.
	ErrTickSuperseded = &Error{Code: "tick-superseded", Detail: "a later tick has begun"}
	// ErrClosed means that the application has closed the client.
	ErrClosed = &Error{Code: "closed", Detail: "this client is closed"}

	errUnauthenticated  = &Error{Code: "unauthenticated"}
	errCompacted        = &Error{Code: "compacted"}
	errNodeExists       = &Error{Code: "node-exists"}
	errSequencerInvalid = &Error{Code: "sequencer-invalid"}
	errNotEmpty         = &Error{Code: "not-empty"}
	errNotHeld          = &Error{Code: "not-held"}
	errNoRoute          = &Error{Code: "not-found"}
)

func (e *Error) Error() string {
	text := "lockservice: " + e.Detail + " (" + e.Code + ")"
	if e.cause != nil {
		return text + ": " + e.cause.Error()
	}
	return text
}

// Is compares the codes.
func (e *Error) Is(target error) bool {
	other, ok := target.(*Error)
	return ok && (other.Code == e.Code || other == ErrLockHeld && e.Code == "lock-delayed")
}

// Unwrap returns the cause of the last failed attempt, unless the cell rejected that attempt, because such a rejection
// must not look final. For [ErrLockLost] it returns the callback's error.
func (e *Error) Unwrap() error {
	if _, isRefusal := e.cause.(*Error); isRefusal && !e.Is(ErrLockLost) {
		return nil
	}
	return e.cause
}

func (e *Error) because(cause error) *Error {
	return &Error{Code: e.Code, Detail: e.Detail, cause: cause}
}

func codeOf(err error) string {
	failed := &Error{Code: "other"}
	errors.As(err, &failed)
	return failed.Code
}

// advised replaces the cell's advice in a refusal of this kind. That follows the last semicolon, and is for users of HTTP.
func advised(err error, kind *Error, advice string) error {
	refusal, ok := err.(*Error)
	if !ok || !refusal.Is(kind) {
		return err
	}
	fitted := *refusal
	if end := strings.LastIndex(fitted.Detail, "; "); end >= 0 {
		fitted.Detail = fitted.Detail[:end]
	}
	fitted.Detail += "; " + advice
	return &fitted
}

// advisedToUpgrade explains the response of a replica that does not have the requested route.
func advisedToUpgrade(err error, purpose string) error {
	return advised(err, errNoRoute, "the cell may be too old to "+purpose+", so upgrade all its replicas")
}

// withoutEffect is for a write whose session is closed after a failure, which undoes the write.
func withoutEffect(err error) error {
	var failed *Error
	if errors.As(err, &failed) && failed.Is(ErrOutcomeUnknown) {
		if failed.cause == ErrClosed || errors.Is(failed.cause, errUnauthenticated) {
			return failed.cause
		}
		return ErrUnavailable.because(failed.cause)
	}
	return err
}
