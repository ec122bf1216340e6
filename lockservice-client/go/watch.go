package lockservice

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// A watch notices a replica that hangs soon after this time.
const poll = 5 * time.Second

// A watch polls the path of a file's events or of a service.
type watch[T any] struct {
	client *Client
	path   string
	// read gets the first page, and each that tells of a change.
	read func(context.Context, *Response) (T, error)
	// query continues after the last poll. It is empty if the watch has to begin again.
	query string
	data  string
	value T
}

func (w *watch[T]) run(ctx context.Context, name string, changed func(T) error) error {
	c := w.client
	polling, cancel := either(ctx, c.ctx)
	defer cancel()
	// The program may change what it gets, so the comparison uses a text.
	for failures, seen := 0, ""; ; {
		wasPolling := w.query != ""
		isRead, err := w.next(polling)
		if err == nil && wasPolling {
			failures = 0
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case c.ctx.Err() != nil:
			return ErrClosed
		case isRead:
			if text, _ := json.Marshal(w.value); string(text) != seen {
				seen = string(text)
				if err := changed(w.value); err != nil {
					return err
				}
			}
			// In a slow cell the next poll takes several changes at once, so that watches do not crowd out keep-alives.
			sleep(polling, shorter(2*time.Duration(c.cell.roundTrip.Load()), poll))
		case err != nil && !wasPolling && !(seen != "" && c.cell.isTemporary(err)):
			return err
		case err != nil:
			if !wasPolling || failures > 0 {
				c.cell.options.Logf("lockservice: the watch of %s begins again: %v", name, err)
			}
			w.query = ""
			if failures++; failures == 1 {
				sleep(polling, upTo(spread))
			} else {
				sleep(polling, backoff(failures))
			}
		}
	}
}

// next polls once, and reads the value if it may have changed.
func (w *watch[T]) next(ctx context.Context) (isRead bool, err error) {
	r := Request{Method: "GET", Path: w.path + w.query, Header: http.Header{"Accept": {"application/json"}}}
	if w.query != "" {
		r.Wait, r.isPoll = poll, true
	}
	response, err := w.client.Do(ctx, r)
	page, err := decode[struct {
		Events   *[]struct{}
		Revision int64
	}](response, err)
	if err != nil {
		return false, err
	}
	data := response.Header.Get("Lockservice-Data")
	if w.query != "" && data != w.data {
		// The cell may have been created again, with new revisions.
		w.query = ""
		return false, nil
	}
	if isRead = w.query == "" || page.Events == nil || len(*page.Events) > 0; isRead {
		if w.value, err = w.read(ctx, response); err != nil {
			return false, err
		}
	}
	w.query, w.data = fmt.Sprintf("&since=%d", page.Revision), data
	return isRead, nil
}
