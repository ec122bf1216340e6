package lockservice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"time"
)

// A watch notices a replica that hangs after this time and one attempt.
const poll = 5 * time.Second

// A File is the content of a file. Pass its Version to [IfVersion] to compare and swap.
type File struct {
	Content []byte
	Version string
}

// A WriteOption is a condition of a write.
type WriteOption func(http.Header)

// IfVersion writes only if the file is still in this version.
func IfVersion(version string) WriteOption {
	return func(header http.Header) { header.Set("If-Match", version) }
}

// IfMissing writes only if there is no such file.
func IfMissing() WriteOption {
	return func(header http.Header) { header.Set("If-None-Match", "*") }
}

// FencedBy writes only if the cell still has the hold with this sequencer.
func FencedBy(sequencer string) WriteOption {
	return func(header http.Header) { header.Set("Lockservice-Sequencer", sequencer) }
}

// Repeating writes only if the write whose [Error] had this Key was not executed, and else returns its result.
func Repeating(key string) WriteOption {
	return func(header http.Header) { header.Set("Idempotency-Key", key) }
}

// Read reads a file, or returns [ErrNotFound].
func (c *Client) Read(ctx context.Context, name string) (*File, error) {
	path, err := pathOf("files", name)
	if err != nil {
		return nil, err
	}
	response, err := c.Do(ctx, Request{Method: "GET", Path: path})
	if err != nil {
		return nil, err
	}
	return &File{response.Body, versionIn(response)}, nil
}

// Write writes a file and the directories above it. It returns the file's version.
func (c *Client) Write(ctx context.Context, name string, content []byte, options ...WriteOption) (string, error) {
	path, err := pathOf("files", name)
	if err != nil {
		return "", err
	}
	header := http.Header{}
	for _, option := range options {
		option(header)
	}
	response, err := c.Do(ctx, Request{Method: "PUT", Path: path + "?parents=true", Body: content, Header: header})
	if err != nil {
		return "", err
	}
	return versionIn(response), nil
}

// versionIn ignores the mark of a weak tag, which a proxy that may compress adds.
func versionIn(response *Response) string {
	return strings.TrimPrefix(response.Header.Get("ETag"), "W/")
}

// Watch calls changed with the file now and after each change, or with nil while it is missing. It may skip versions.
// It runs until the context ends, the client is closed, the cell refuses it, or changed returns an error.
func (c *Client) Watch(ctx context.Context, name string, changed func(*File) error) error {
	if _, err := pathOf("files", name); err != nil {
		return err
	}
	polling, cancel := either(ctx, c.ctx)
	defer cancel()
	w := watch{client: c, name: name}
	for failures, hasBegun := 0, false; ; {
		wasPolling, before := w.query != "", w.file
		err := w.next(polling)
		if err == nil && wasPolling {
			failures = 0
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case c.ctx.Err() != nil:
			return ErrClosed
		case err == nil && (!hasBegun || !reflect.DeepEqual(before, w.file)):
			hasBegun = true
			if err := changed(w.file); err != nil {
				return err
			}
		case err != nil && !wasPolling && !(hasBegun && c.cell.isTemporary(err)):
			return err
		case err != nil:
			c.cell.options.Logf("lockservice: the watch of %s begins again: %v", name, err)
			w.query = ""
			failures++
			sleep(polling, backoff(failures))
		}
	}
}

type watch struct {
	client *Client
	name   string
	// query continues after the last poll. It is empty if the watch has to begin again.
	query string
	data  string
	file  *File
}

// next polls once, and reads the file if it may have changed.
func (w *watch) next(ctx context.Context) error {
	r := Request{Method: "GET", Path: "/v1/events?name=" + escape(w.name) + w.query}
	r.Header = http.Header{"Accept": {"application/json"}}
	if w.query != "" {
		r.Wait = poll
	}
	response, err := w.client.Do(ctx, r)
	page, err := decode[struct {
		Events   []struct{}
		Revision int64
	}](response, err)
	if err != nil {
		return err
	}
	data := response.Header.Get("Lockservice-Data")
	if w.query != "" && data != w.data {
		// The cell may have been created again, with new revisions.
		w.query = ""
		return nil
	}
	if w.query == "" || len(page.Events) > 0 {
		file, err := w.client.Read(ctx, w.name)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
		w.file = file
	}
	w.query, w.data = fmt.Sprintf("&since=%d&waitMs=%d", page.Revision, poll.Milliseconds()), data
	return nil
}
