package lockservice

import (
	"errors"
	"strings"
)

// An Error is a refusal of the cell, or a call that did not get an answer. Compare it with [errors.Is].
type Error struct {
	// Code is the cell's problem code, or one of the client.
	Code string `json:"code"`
	// Detail tells people what is wrong.
	Detail string `json:"detail"`
	// Problem is the JSON that the cell has sent, with all its fields.
	Problem []byte `json:"-"`
	// Key is the idempotency key of a write whose outcome is unknown.
	Key string `json:"-"`

	cause error
}

// The errors that programs usually handle. For any other code, compare with &Error{Code: code}.
var (
	// ErrUnavailable says that the cell did not answer in time, and that the call has had no effect.
	ErrUnavailable = &Error{Code: "unavailable", Detail: "the cell does not serve this call"}
	// ErrOutcomeUnknown says that a write may have been executed. To find out, repeat it within a few minutes with
	// the error's Key.
	ErrOutcomeUnknown = &Error{Code: "outcome-unknown", Detail: "the write may have been executed"}
	// ErrLockHeld says that somebody else holds the lock, or that its lock-delay still runs.
	ErrLockHeld = &Error{Code: "lock-held", Detail: "others hold the lock"}
	// ErrLockLost says that a lock was lost during the work of [Client.WithLock]. Others may have held it meanwhile.
	ErrLockLost = &Error{Code: "lock-lost", Detail: "the lock was lost during the work"}
	// ErrNotFound says that no file or directory has this name.
	ErrNotFound = &Error{Code: "no-such-node", Detail: "no node has this name"}
	// ErrVersionMismatch says that a file is not in the version that a write asked for.
	ErrVersionMismatch = &Error{Code: "generation-mismatch", Detail: "the file has another version"}
	// ErrSessionExpired says that a session has ended.
	ErrSessionExpired = &Error{Code: "session-expired", Detail: "the session is lost or closed"}
	// ErrClosed says that this program has closed the client.
	ErrClosed = &Error{Code: "closed", Detail: "this client is closed"}

	errUnauthenticated = &Error{Code: "unauthenticated"}
	errCompacted       = &Error{Code: "compacted"}
	errNotEmpty        = &Error{Code: "not-empty"}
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

// Unwrap returns why the last attempt has failed, unless the cell has refused it. Such a refusal must not look final.
// For [ErrLockLost] it returns the error of the work.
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
